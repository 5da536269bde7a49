import type { Scheduler } from './scheduler.ts';
import { between, type Random } from './sim-random.ts';

/** A counter's failure mode. `slow` takes seconds per write, and `null` means healthy. */
export type CounterFailure = 'full' | 'refused' | 'slow' | null;

/**
 * A simulated browser's durable counter. Increments are serialized, and complete even if the
 * requesting page has closed.
 */
export class SimCounter {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  /** Each completes one write. The first is under way. */
  readonly #writes: (() => void)[] = [];
  #last = 0;
  failure: CounterFailure = null;

  constructor(scheduler: Scheduler, random: Random) {
    this.#scheduler = scheduler;
    this.#random = random;
  }

  /** Increments the counter past `above`, then passes the new value or an error to `answer`. */
  count(above: number, answer: (outcome: number | DOMException) => void): void {
    this.#writes.push(() => answer(this.#next(above)));
    if (this.#writes.length === 1) this.#startWrite();
  }

  /**
   * The duration is chosen only now, or queued writes would stay slow after the disk has recovered.
   */
  #startWrite(): void {
    const takesMs = between(this.#random, this.failure === 'slow' ? SLOW_MS : WRITE_MS);
    this.#scheduler.schedule(this.#scheduler.now + takesMs, () => {
      const complete = this.#writes.shift();
      if (this.#writes.length > 0) this.#startWrite();
      complete?.();
    });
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
/** A write on a heavily loaded disk. */
const SLOW_MS = [1_000, 4_000] as const;
