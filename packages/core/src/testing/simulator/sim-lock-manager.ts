/** A pending or granted lock request. */
export interface LockRequest {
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
  #held: LockRequest[] = [];
  #waiting: LockRequest[] = [];

  /** @param trace - Records each grant and steal. */
  constructor(trace: (clientId: string, what: string) => void) {
    this.#trace = trace;
  }

  request(request: LockRequest): void {
    if (request.how === 'steal') {
      this.#revoke(request.name);
      this.#waiting.unshift(request);
    } else if (request.how === 'wait' || this.#isFree(request, this.#waiting)) {
      this.#waiting.push(request);
    } else {
      request.answered(false);
      return;
    }
    this.#grant();
  }

  /** Releases a lock or cancels a pending request. Does nothing if the lock was stolen. */
  release(request: LockRequest): void {
    this.#keep((other) => other !== request);
  }

  /** Releases all locks of a closed page. */
  ended(clientId: string): void {
    this.#keep((request) => request.clientId !== clientId);
  }

  snapshot(): LockManagerSnapshot {
    return { held: this.#held.map(infoOf), pending: this.#waiting.map(infoOf) };
  }

  #keep(isKept: (request: LockRequest) => boolean): void {
    this.#held = this.#held.filter(isKept);
    this.#waiting = this.#waiting.filter(isKept);
    this.#grant();
  }

  #revoke(name: string): void {
    const robbed = this.#held.filter((request) => request.name === name);
    this.#held = this.#held.filter((request) => request.name !== name);
    for (const request of robbed) {
      this.#trace(request.clientId, `is robbed of ${name}`);
      request.stolen();
    }
  }

  /** Grants locks in request order, so a shared request never overtakes an exclusive one. */
  #grant(): void {
    const passed: LockRequest[] = [];
    const granted: LockRequest[] = [];
    for (const request of this.#waiting) {
      if (this.#isFree(request, passed)) {
        this.#held.push(request);
        granted.push(request);
      } else {
        passed.push(request);
      }
    }

    this.#waiting = passed;
    for (const request of granted) {
      if (request.mode === 'exclusive') this.#trace(request.clientId, `holds ${request.name}`);
      request.answered(true);
    }
  }

  #isFree({ name, mode }: LockRequest, before: readonly LockRequest[]): boolean {
    if (before.some((other) => other.name === name)) return false;
    const holders = this.#held.filter((other) => other.name === name);
    return holders.every((other) => mode === 'shared' && other.mode === 'shared');
  }
}

function infoOf({ name, mode, clientId }: LockRequest): LockInfo {
  return { name, mode, clientId };
}
