import { expect } from 'vitest';
import type { WorldOptions } from './bounds.ts';
import { type Result, search } from './search.ts';
import { traceOf } from './trace.ts';
import { World } from './world.ts';

/** Allows for a busy machine. An idle one needs a tenth of this. */
export const LIMIT_MS = 300_000;

/** Visits every state within the bounds, and expects no violation. */
export function exhausted(options: WorldOptions): Result {
  const world = new World(options);
  const result = search(world);
  expect(result.finding && traceOf(world, result.finding)).toBeNull();
  expect(result.isExhausted).toBe(true);
  return result;
}
