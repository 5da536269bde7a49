import type { Driver } from './driver.ts';

/** The timeout for majority confirmation, long enough to survive two bursts of message loss. */
const CONFIRM_MS = 3000;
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
  driver.input(() => election.requestConfirmation());
  // A term that is in doubt, or between two leases, may still be confirmed.
  while (election.isInTerm && machine.epoch === epoch && platform.now() < since + CONFIRM_MS) {
    if (machine.validUntil(platform.now()) > 0 && election.isConfirmed(since)) return true;
    await driver.nextInput;
  }
  return false;
}
