import type { Driver } from './driver.ts';

/** After so long too few have answered; two bursts of lost messages fit into it. */
const CONFIRM_MS = 3000;
/** While so many wait for answers, further ones fail at once. */
const MAX_QUESTIONS = 64;

/** Gives the function that asks the other members, or the voters, whether this node still leads (Q7). */
export function createConfirm(driver: Driver): () => Promise<boolean> {
  /** The calls of one turn share a question, which goes out after them. */
  let next: Promise<boolean> | null = null;
  let openCount = 0;
  const confirmSoon = async () => {
    await null;
    next = null;
    if (openCount >= MAX_QUESTIONS) return false;
    openCount++;
    return requestConfirmation(driver).finally(() => openCount--);
  };
  return () => (next ??= confirmSoon());
}

/** Resolves at the latest when the term ends. */
async function requestConfirmation(driver: Driver): Promise<boolean> {
  const { host, machine } = driver;
  const { election, epoch } = machine;
  const since = host.now();
  driver.input(() => election.requestConfirmation());
  // A term that is in doubt, or between two leases, may still be confirmed.
  while (election.isInTerm && machine.epoch === epoch && host.now() < since + CONFIRM_MS) {
    if (machine.validUntil(host.now()) > 0 && election.isConfirmed(since)) return true;
    await driver.nextInput;
  }
  return false;
}
