import type { FailOptions } from './types.ts';

/**
 * Reads the options of `fail()`, in a page or a worker. It never throws: as a callback, `fail()`
 * gets whatever a library passes, and an exception would leave a dead connection `ready`.
 */
export function shouldRetry(options: FailOptions | undefined): boolean {
  return options?.retry !== false;
}
