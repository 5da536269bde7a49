import type { DeadlineClock } from '@doyen/core/internal';
import { awaitJournal } from './copies/turns.ts';

/**
 * The time limit for one journal's operations (R20c). It doubles after each timeout, because with a
 * fixed one, storage that is merely slow would never get to finish anything.
 */
export class JournalDeadline {
  readonly #clock: DeadlineClock;
  #extendedMs = FIRST_TIMEOUT_MS;
  /** A minute after the last slow operation, the limit returns to its first value. */
  #extendedUntil = -Infinity;

  constructor(clock: DeadlineClock) {
    this.#clock = clock;
  }

  /** Settles like `operation`, or rejects if that takes too long. */
  async watch<T>(operation: Promise<T>): Promise<T> {
    const { timeoutMs } = this;
    const startedAt = this.#clock.now();
    let hasSucceeded = false;

    try {
      const result = await awaitJournal(timeoutMs, operation, this.#clock);
      hasSucceeded = true;
      return result;
    } finally {
      // Recognize a timeout by the elapsed time instead of by the error, because the storage may
      // reject with a timeout error of its own first.
      const elapsedMs = this.#clock.now() - startedAt + TIMER_ERROR_MS;
      if (!hasSucceeded && elapsedMs >= timeoutMs) this.extend(2 * timeoutMs);
      else if (elapsedMs >= FIRST_TIMEOUT_MS) this.extend(timeoutMs);
    }
  }

  /** Sets the limit for the next minute. */
  extend(timeoutMs: number): void {
    this.#extendedMs = Math.min(timeoutMs, MAX_JOURNAL_TIMEOUT_MS);
    this.#extendedUntil = this.#clock.now() + EXTENSION_MS;
  }

  /** The limit for an operation that starts now. */
  get timeoutMs(): number {
    return this.isExtended ? this.#extendedMs : FIRST_TIMEOUT_MS;
  }

  get isExtended(): boolean {
    return this.#clock.now() < this.#extendedUntil;
  }
}

const FIRST_TIMEOUT_MS = 5000;
export const MAX_JOURNAL_TIMEOUT_MS = 60_000;
const EXTENSION_MS = 60_000;
/** Timers and the clock round differently, so a timeout can seem to come slightly early. */
const TIMER_ERROR_MS = 100;
