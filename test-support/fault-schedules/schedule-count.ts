/** Multiplies the number of random schedules that each test runs. */
export const SCHEDULES = Number(process.env['DOYEN_SCHEDULES'] ?? 1);
