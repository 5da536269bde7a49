/** Microseconds from 1970 to 2005, so that a node with an unset clock still accepts real epochs. */
const MIN_LIMIT = 2 ** 50;
/** Leaves room for higher epochs even if the clock is centuries ahead. */
const MAX_LIMIT = 2 ** 53 - 2 ** 33;

/** The highest epoch that messages, stores and fences can carry (E11). */
export const MAX_EPOCH = 2 ** 53 - 2 ** 32;

/**
 * Checks that an epoch from an untrusted source could really have been reached.
 *
 * No cluster elects a leader every microsecond, so a real epoch is below the number of microseconds
 * since 1970. That limit does not depend on what a member has seen, and it grows faster than
 * leaders change, so a forged epoch cannot exhaust the range.
 *
 * @param epoch - The epoch to check.
 * @param wallNow - The current time, as returned by `Date.now()`.
 * @returns Whether `epoch` is a positive integer within the limit.
 */
export function isPlausibleEpoch(epoch: number, wallNow: number): boolean {
  const limit = Math.max(MIN_LIMIT, 1000 * wallNow);
  return Number.isSafeInteger(epoch) && epoch >= 1 && epoch <= Math.min(limit, MAX_LIMIT);
}
