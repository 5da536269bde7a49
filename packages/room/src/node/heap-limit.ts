import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';

const SIZE_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;
const PERCENTAGE_FLAG = /--max[-_]old[-_]space[-_]size[-_]percentage[= ]+([\d.]+)/g;
const MB = 2 ** 20;

/**
 * The bytes that long-lived objects may take before the process dies. V8's limit includes the young
 * generation, which rooms cannot use. That does not shrink with the old generation, so it can be
 * more than half of the limit.
 */
export function heapLimit(): number {
  const limitMb = getHeapStatistics().heap_size_limit / MB;
  // As in Node, the percentage overrides the size, and both override a worker's own limit.
  const oldSpaceMb = percentageMb() || lastValueOf(SIZE_FLAG) || workerMb(limitMb) || limitMb;
  return Math.min(oldSpaceMb, limitMb) * MB;
}

function percentageMb(): number {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.floor((memoryBytes / MB) * (lastValueOf(PERCENTAGE_FLAG) / 100));
}

function workerMb(limitMb: number): number {
  const { maxOldGenerationSizeMb = 0, maxYoungGenerationSizeMb = 0 } = resourceLimits ?? {};
  // A worker with an `execArgv` of its own cannot see the flag that has lowered its limit.
  const isLowered = limitMb < maxOldGenerationSizeMb;
  return isLowered ? Math.max(0, limitMb - maxYoungGenerationSizeMb) : maxOldGenerationSizeMb;
}

function lastValueOf(flag: RegExp): number {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  return Number([...flags.matchAll(flag)].at(-1)?.[1] ?? 0);
}
