/** How many times as many random schedules tests run as they name: more of them find more. */
export const SCHEDULES = Number(process.env['DOYEN_SCHEDULES'] ?? 1);
