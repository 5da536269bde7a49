import type { Scheduler } from './scheduler.ts';
import { between, type Random } from './sim-random.ts';

/** How the counter fails; `slow`: it takes seconds; `null`: it works. */
export type CounterFailure = 'full' | 'refused' | 'slow' | null;

/**
 * The durable number of one simulated browser. It survives everything, one count comes after the
 * other, and what a page has asked for is done even if that page is no more.
 */
export class SimCounter {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  #last = 0;
  #freeAt = 0;
  failure: CounterFailure = null;

  constructor(scheduler: Scheduler, random: Random) {
    this.#scheduler = scheduler;
    this.#random = random;
  }

  /** `answer` gets the number, or why there is none. */
  count(above: number, answer: (outcome: number | DOMException) => void): void {
    const takesMs = between(this.#random, this.failure === 'slow' ? SLOW_MS : WRITE_MS);
    this.#freeAt = Math.max(this.#freeAt, this.#scheduler.now) + takesMs;
    this.#scheduler.schedule(this.#freeAt, () => answer(this.#next(above)));
  }

  #next(above: number): number | DOMException {
    if (this.failure === 'full') return new DOMException('The disk is full.', 'QuotaExceededError');
    if (this.failure === 'refused') return new DOMException('Storage is blocked.', 'SecurityError');
    this.#last = Math.max(this.#last, above) + 1;
    return this.#last;
  }
}

/** A durable write of a small record, on flash. */
const WRITE_MS = [1, 8] as const;
/** As on a disk that something else keeps busy. */
const SLOW_MS = [1_000, 4_000] as const;
