/** What a page asks of the lock manager, and holds once that grants it. */
export interface LockClaim {
  readonly name: string;
  readonly mode: LockMode;
  readonly clientId: string;
  readonly how: 'wait' | 'steal' | 'ifAvailable';
  /** `isHeld` is false when the lock is not free, and the page did not want to wait. */
  answered(isHeld: boolean): void;
  stolen(): void;
}

/**
 * The Web Locks of one simulated browser, as its own process keeps them: it knows at once who holds
 * what. The pages hear of it later.
 */
export class SimLockManager {
  readonly #told: (clientId: string, what: string) => void;
  #held: LockClaim[] = [];
  #waiting: LockClaim[] = [];

  /** `told`: who gets or loses which lock, for the trace. */
  constructor(told: (clientId: string, what: string) => void) {
    this.#told = told;
  }

  ask(claim: LockClaim): void {
    if (claim.how === 'steal') {
      this.#rob(claim.name);
      this.#waiting.unshift(claim);
    } else if (claim.how === 'wait' || this.#isFree(claim, this.#waiting)) {
      this.#waiting.push(claim);
    } else {
      return claim.answered(false);
    }
    this.#grant();
  }

  /** Gives the lock back, or the place in its queue. Nothing, when it was stolen meanwhile. */
  giveBack(claim: LockClaim): void {
    this.#keep((other) => other !== claim);
  }

  /** Gives back all locks of a page that has ended. */
  ended(clientId: string): void {
    this.#keep((claim) => claim.clientId !== clientId);
  }

  snapshot(): LockManagerSnapshot {
    return { held: this.#held.map(infoOf), pending: this.#waiting.map(infoOf) };
  }

  #keep(isKept: (claim: LockClaim) => boolean): void {
    this.#held = this.#held.filter(isKept);
    this.#waiting = this.#waiting.filter(isKept);
    this.#grant();
  }

  #rob(name: string): void {
    const robbed = this.#held.filter((claim) => claim.name === name);
    this.#held = this.#held.filter((claim) => claim.name !== name);
    for (const claim of robbed) {
      this.#told(claim.clientId, `is robbed of ${name}`);
      claim.stolen();
    }
  }

  /** Grants locks in the order of the requests: a shared one overtakes no exclusive one that waits. */
  #grant(): void {
    const passed: LockClaim[] = [];
    const granted: LockClaim[] = [];
    for (const claim of this.#waiting) {
      if (this.#isFree(claim, passed)) {
        this.#held.push(claim);
        granted.push(claim);
      } else passed.push(claim);
    }
    this.#waiting = passed;
    for (const claim of granted) {
      if (claim.mode === 'exclusive') this.#told(claim.clientId, `holds ${claim.name}`);
      claim.answered(true);
    }
  }

  #isFree({ name, mode }: LockClaim, before: readonly LockClaim[]): boolean {
    if (before.some((other) => other.name === name)) return false;
    const holders = this.#held.filter((other) => other.name === name);
    return holders.every((other) => mode === 'shared' && other.mode === 'shared');
  }
}

function infoOf({ name, mode, clientId }: LockClaim): LockInfo {
  return { name, mode, clientId };
}
