/** The latency of the first message after a stall, plus a margin. */
const FIRST_MESSAGE_MS = 100;

/** Returns how long a member had actually been silent at `at`, or 0 if it was running. */
export function silence(stalls, id, at) {
  const stall = stalls.findLast((one) => one.id === id && one.from <= at);
  if (!stall || at > stall.to + FIRST_MESSAGE_MS) return 0;
  return Math.min(at, stall.to) - stall.from;
}
