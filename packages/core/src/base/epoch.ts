/**
 * As many microseconds as from 1970 to 2005: a node whose clock was never set still believes honest epochs.
 */
const MIN_LIMIT = 2 ** 50;
/** Also with a clock that is centuries ahead, a node believes only epochs that leave room for higher ones. */
const MAX_LIMIT = 2 ** 53 - 2 ** 33;

/** The highest epoch that messages, stores and fences can carry (E11). */
export const MAX_EPOCH = 2 ** 53 - 2 ** 32;

/**
 * Whether to believe an epoch that a peer, a fence, a store or the application names, at `wallNow`
 * (milliseconds since 1970). No cluster changes its leader once a microsecond, so every honest epoch
 * is below the number of microseconds since 1970. Members judge alike whatever epochs they have seen
 * before. The limit also rises faster than leaders change: above whatever a liar makes a cluster
 * believe, there is always room to count on.
 */
export function isPlausibleEpoch(epoch: number, wallNow: number): boolean {
  const limit = Math.max(MIN_LIMIT, 1000 * wallNow);
  return Number.isSafeInteger(epoch) && epoch >= 1 && epoch <= Math.min(limit, MAX_LIMIT);
}
