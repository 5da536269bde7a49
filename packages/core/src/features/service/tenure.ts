import { type Deferred, withResolvers } from '../../base/promise.ts';
import type { Engine } from '../../node/engine.ts';

/**
 * Tracks whether this node may act as the leader. After a pause, a term is unconfirmed: it has not
 * ended, but another member may have taken over unnoticed. Nothing is started or published meanwhile.
 */
export class Tenure {
  /** The epoch of this node's term, including its handover. 0 while the node does not lead. */
  epoch = 0;
  readonly #engine: Engine;
  #verdict: Deferred<void> | null = null;
  #cancelCheck: (() => void) | undefined;

  constructor(engine: Engine) {
    this.#engine = engine;
    if (engine.leader?.link === 'self') this.epoch = engine.epoch;
  }

  /** While the term is unconfirmed, returns a promise that resolves once it is confirmed or has ended. */
  confirmation(): Promise<void> | undefined {
    if (!this.#isUnconfirmed) return undefined;
    if (!this.#verdict) {
      this.#verdict = withResolvers();
      // Asking can end the term, which callers do not expect to happen synchronously.
      queueMicrotask(() => {
        void this.#engine.confirm().then(() => this.#check());
        this.#check();
      });
    }
    return this.#verdict.promise;
  }

  end(): void {
    this.epoch = 0;
    this.#check();
  }

  get #isUnconfirmed(): boolean {
    return this.epoch > 0 && this.#engine.validUntil() === 0;
  }

  /** `confirm()` waits for a majority, but the term can become valid without one, so this also polls. */
  #check(): void {
    this.#cancelCheck?.();
    if (this.#isUnconfirmed) {
      this.#cancelCheck = this.#engine.host.timer(() => this.#check(), CHECK_MS);
      return;
    }
    this.#verdict?.resolve();
    this.#verdict = null;
  }
}

const CHECK_MS = 25;
