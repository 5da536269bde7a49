import { type Ballot, NO_BALLOT } from './ballot.ts';
import type { Environment } from './environment.ts';

/**
 * One member's estimate of the state's clock, from the readings in its coordinator's messages
 * (R10).
 */
export class StateClock {
  /** Whether the last reading contradicted the earlier ones, so that a fresh one is needed. */
  isInDoubt = false;
  readonly #env: Environment;
  #ballot = NO_BALLOT;
  /** The state's clock minus the local monotonic one. */
  #offset = -Infinity;

  constructor(env: Environment) {
    this.#env = env;
  }

  /** `-Infinity` before the first reading. */
  get time(): number {
    return this.#env.now() + this.#offset;
  }

  /** The estimate, or 0 unless it was learned in `ballot`. */
  timeIn(ballot: Ballot | undefined): number {
    return ballot === this.#ballot ? Math.max(0, Math.floor(this.time)) : 0;
  }

  observe(ballot: Ballot, time: number): void {
    const offset = time - this.#env.now();
    const isKnown = ballot === this.#ballot;
    // Either this device's clock has jumped forward, and keeping the old offset would fire timers
    // early once it coordinates, or the message has waited in a queue. A fresh reading settles
    // which.
    this.isInDoubt = isKnown && offset < this.#offset - MAX_CLOCK_ERROR_MS;
    // Otherwise the message that spent the least time in transit gives the best reading.
    this.#offset = isKnown && !this.isInDoubt ? Math.max(this.#offset, offset) : offset;
    this.#ballot = ballot;
  }
}

const MAX_CLOCK_ERROR_MS = 2000;
