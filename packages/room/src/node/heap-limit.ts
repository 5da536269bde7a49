import { getHeapStatistics } from 'node:v8';

const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

/**
 * The bytes that long-lived objects may take before the process dies. V8's limit includes the young
 * generation, which rooms cannot use. That does not shrink with `--max-old-space-size`, so it can
 * be more than half of the limit.
 */
export function heapLimit(): number {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  const oldSpaceMb = Number([...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1]);
  const limit = getHeapStatistics().heap_size_limit;
  return oldSpaceMb > 0 ? Math.min(oldSpaceMb * 2 ** 20, limit) : limit;
}
