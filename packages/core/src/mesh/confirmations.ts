import type { Driver } from './driver.ts';

/** Asks the other members, or the voters, whether this node still leads (Q7). */
export class Confirmations {
  readonly #driver: Driver;
  /** The calls of one turn share a question, which goes out after them. */
  #next: Promise<boolean> | null = null;
  #openCount = 0;

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  /** Resolves at the latest when the term ends. */
  confirm(): Promise<boolean> {
    this.#next ??= this.#ask();
    return this.#next;
  }

  async #ask(): Promise<boolean> {
    await null;
    this.#next = null;
    if (this.#openCount >= QUESTIONS_MAX) return false;
    this.#openCount += 1;
    const isConfirmed = await this.#answer();
    this.#openCount -= 1;
    return isConfirmed;
  }

  async #answer(): Promise<boolean> {
    const { host, machine } = this.#driver;
    const { election, epoch } = machine;
    const since = host.now();
    this.#driver.input(() => election.ask());
    // A term that is in doubt, or between two leases, may still be confirmed.
    while (election.isInTerm && machine.epoch === epoch && host.now() < since + CONFIRM_MS) {
      if (machine.validUntil(host.now()) > 0 && election.isConfirmed(since)) return true;
      await this.#driver.nextInput;
    }
    return false;
  }
}

/** After so long too few have answered; two bursts of lost messages fit into it. */
const CONFIRM_MS = 3000;
/** While so many wait for answers, further ones fail at once. */
const QUESTIONS_MAX = 64;
