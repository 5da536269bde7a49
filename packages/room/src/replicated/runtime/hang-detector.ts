import type { Clock } from '@doyen/core/internal';
import { JournalDeadline } from './journal-deadline.ts';

/** Turns a journal that hangs into one that fails, and finds out when it answers again (R20c). */
export class HangDetector {
  readonly #clock: Clock;
  readonly #deadline: JournalDeadline;
  /** Set from a timeout until that operation, or a later probe, has settled. */
  #hang: { readonly since: number; probeAt: number } | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#deadline = new JournalDeadline(clock);
  }

  /** Whether storage has yet to answer. Another operation would only block its caller again. */
  get isHung(): boolean {
    return this.#hang !== null;
  }

  /** Settles like `operation`, or rejects if that takes too long. */
  async watch<T>(operation: Promise<T>): Promise<T> {
    const since = this.#clock.now();
    let isSettled = false;
    const tracked = operation.finally(() => {
      isSettled = true;
    });

    try {
      return await this.#deadline.watch(tracked);
    } finally {
      if (!isSettled) {
        this.#hang = { since, probeAt: since + this.#deadline.timeoutMs };
        operation.then(this.#onAnswer, this.#onAnswer);
      }
    }
  }

  /**
   * Starts `probe` each time the hang has doubled in length. An operation on a lost connection may
   * never settle, although a new one would.
   */
  probeIfDue(probe: () => Promise<unknown>): void {
    const now = this.#clock.now();
    if (!this.#hang || now < this.#hang.probeAt) return;
    this.#hang.probeAt = now + (now - this.#hang.since);
    probe().then(this.#onAnswer, this.#onAnswer);
  }

  readonly #onAnswer = (): void => {
    this.#hang = null;
  };
}
