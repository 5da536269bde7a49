import type { Driver } from './driver.ts';

/** The timeout for majority confirmation, long enough to survive two bursts of message loss. */
const CONFIRM_MS = 3000;
/** Doubling from here leaves room for three retries. */
const FIRST_RETRY_MS = CONFIRM_MS / 10;
/** Beyond this many pending rounds, `confirm()` fails immediately. */
const MAX_PENDING_ROUNDS = 64;

/** Creates the function that confirms this node's leadership with a majority (Q7). */
export function createConfirm(driver: Driver): () => Promise<boolean> {
  /** Calls in the same tick share one round, which starts after all of them. */
  let next: Promise<boolean> | null = null;
  let openCount = 0;

  const confirmSoon = async () => {
    await null;
    next = null;
    if (openCount >= MAX_PENDING_ROUNDS) return false;

    openCount++;
    return requestConfirmation(driver).finally(() => openCount--);
  };

  return () => (next ??= confirmSoon());
}

/** Resolves no later than the end of the term. */
async function requestConfirmation(driver: Driver): Promise<boolean> {
  const { platform, machine } = driver;
  const { election, epoch } = machine;
  const since = platform.now();
  const stopAsking = keepAsking(driver);

  try {
    // A term that is in doubt, or between two leases, may still be confirmed.
    while (election.isInTerm && machine.epoch === epoch && platform.now() < since + CONFIRM_MS) {
      if (machine.validUntil(platform.now()) > 0 && election.isConfirmed(since)) return true;
      await driver.nextInput;
    }
    return false;
  } finally {
    stopAsking();
  }
}

/**
 * Asks now, and again with backoff until the result is called. A member that replies before a new
 * leader's claim has reached it does not count, and the next routine ping could come too late.
 */
function keepAsking(driver: Driver): () => void {
  const { platform, machine } = driver;
  const ask = () => driver.input(({ election }) => election.requestConfirmation());
  const retryAfter = (waitMs: number): (() => void) =>
    platform.timer(() => {
      cancel = retryAfter(2 * waitMs);
      // A term that is in doubt has had no replies at all, and asking again would only add load.
      if (machine.validUntil(platform.now()) > 0) ask();
    }, waitMs);

  let cancel = retryAfter(FIRST_RETRY_MS);
  ask();
  return () => cancel();
}
