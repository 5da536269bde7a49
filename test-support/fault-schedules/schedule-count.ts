/** Multiplies the number of random schedules that each test runs. */
export const SCHEDULES = Number(process.env['DOYEN_SCHEDULES'] ?? 1);

/** The first of the `SCHEDULES` consecutive batches of seeds to run. Batch 0 starts at seed 1. */
export const BATCH = Number(process.env['DOYEN_BATCH'] ?? 0);

// The generators truncate seeds to 32 bits, and NaN would make every schedule the same.
if (!Number.isInteger(BATCH) || BATCH < 0 || BATCH > 10_000_000)
  throw new RangeError(
    `DOYEN_BATCH must be an integer from 0 to 10000000, got ${process.env['DOYEN_BATCH']}.`,
  );

/** The gate leaves the second half of batch 0 to `npm test -- --repeats`. */
const IS_GATE = process.env['DOYEN_REPEATS'] === '0' && BATCH === 0 && SCHEDULES === 1;

/**
 * Returns this run's seeds for a test that has `perBatch` of them in each batch.
 *
 * @param options - With `isTable`, each seed stands for another case, so the gate runs them all.
 */
export function seeds(perBatch: number, { minCount = 0, isTable = false } = {}): number[] {
  const length = Math.max(minCount, perBatch * SCHEDULES);
  const all = Array.from({ length }, (_, index) => BATCH * perBatch + index + 1);
  return isTable ? all : halved(all);
}

/** Returns the seeds from 1 to `count` in every batch, and the first half of them in the gate. */
export function fixedSeeds(count: number): number[] {
  return halved(Array.from({ length: count }, (_, index) => index + 1));
}

/** Returns the first half of these seeds in the gate, and all of them otherwise. */
export function halved(all: number[]): number[] {
  return IS_GATE ? all.slice(0, Math.ceil(all.length / 2)) : all;
}
