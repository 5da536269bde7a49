/** A pending or granted lock request. */
export interface LockClaim {
  readonly name: string;
  readonly mode: LockMode;
  readonly clientId: string;
  readonly how: 'wait' | 'steal' | 'ifAvailable';
  /** `isHeld` is false if an `ifAvailable` request found the lock taken. */
  answered(isHeld: boolean): void;
  stolen(): void;
}

/** The authoritative Web Locks state in the browser process. Pages learn of changes later. */
export class SimLockManager {
  readonly #trace: (clientId: string, what: string) => void;
  #held: LockClaim[] = [];
  #waiting: LockClaim[] = [];

  /** @param trace - Records each grant and steal. */
  constructor(trace: (clientId: string, what: string) => void) {
    this.#trace = trace;
  }

  request(claim: LockClaim): void {
    if (claim.how === 'steal') {
      this.#revoke(claim.name);
      this.#waiting.unshift(claim);
    } else if (claim.how === 'wait' || this.#isFree(claim, this.#waiting)) {
      this.#waiting.push(claim);
    } else {
      return claim.answered(false);
    }
    this.#grant();
  }

  /** Releases a lock or cancels a pending request. Does nothing if the lock was stolen. */
  release(claim: LockClaim): void {
    this.#keep((other) => other !== claim);
  }

  /** Releases all locks of a closed page. */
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

  #revoke(name: string): void {
    const robbed = this.#held.filter((claim) => claim.name === name);
    this.#held = this.#held.filter((claim) => claim.name !== name);
    for (const claim of robbed) {
      this.#trace(claim.clientId, `is robbed of ${name}`);
      claim.stolen();
    }
  }

  /** Grants locks in request order, so a shared request never overtakes an exclusive one. */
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
      if (claim.mode === 'exclusive') this.#trace(claim.clientId, `holds ${claim.name}`);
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
