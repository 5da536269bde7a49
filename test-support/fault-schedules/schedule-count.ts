/** Multiplies the number of random schedules that each test runs. */
export const SCHEDULES = Number(process.env['DOYEN_SCHEDULES'] ?? 1);

/** The first of the `SCHEDULES` consecutive batches of seeds to run. Batch 0 starts at seed 1. */
export const BATCH = Number(process.env['DOYEN_BATCH'] ?? 0);

// The generators truncate seeds to 32 bits, and NaN would make every schedule the same.
if (!Number.isInteger(BATCH) || BATCH < 0 || BATCH > 10_000_000)
  throw new RangeError(
    `DOYEN_BATCH must be an integer from 0 to 10000000, got ${process.env['DOYEN_BATCH']}.`,
  );

/** Returns this run's seeds for a test that has `perBatch` of them in each batch. */
export function seeds(perBatch: number, { minCount = 0 } = {}): number[] {
  const length = Math.max(minCount, perBatch * SCHEDULES);
  return Array.from({ length }, (_, index) => BATCH * perBatch + index + 1);
}
