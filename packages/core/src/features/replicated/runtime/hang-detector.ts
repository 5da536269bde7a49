import type { Clock } from '../../../base/clock.ts';
import { within } from './copies/turns.ts';

/** Turns a journal that hangs into one that fails, and finds out when it answers again (R20c). */
export class HangDetector {
  readonly #clock: Clock;
  /** Set from a timeout until that operation, or a later probe, has settled. */
  #hang: { readonly since: number; probeAt: number } | null = null;
  #timeoutSeconds = TIMEOUT_SECONDS;
  /** When the last hang ended. */
  #recoveredAt = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether storage has yet to answer. Another operation would only block its caller again. */
  get isHung(): boolean {
    return this.#hang !== null;
  }

  /** Settles like `operation`, or rejects if that takes too long. */
  async watch<T>(operation: Promise<T>): Promise<T> {
    const since = this.#clock.now();
    if (since > this.#recoveredAt + PATIENT_MS) this.#timeoutSeconds = TIMEOUT_SECONDS;
    let isSettled = false;
    const tracked = operation.finally(() => {
      isSettled = true;
    });
    try {
      return await within(this.#clock, this.#timeoutSeconds, tracked);
    } finally {
      if (!isSettled) {
        // With a fixed timeout, storage that is merely slow would never get to finish anything.
        this.#timeoutSeconds *= 2;
        this.#hang = { since, probeAt: since + 1000 * this.#timeoutSeconds };
        operation.then(this.#onAnswer, this.#onAnswer);
      }
    }
  }

  /**
   * Starts `probe` each time the hang has doubled in length. An operation on a lost connection may never
   * settle, although a new one would.
   */
  probeIfDue(probe: () => Promise<unknown>): void {
    const now = this.#clock.now();
    if (!this.#hang || now < this.#hang.probeAt) return;
    this.#hang.probeAt = now + (now - this.#hang.since);
    probe().then(this.#onAnswer, this.#onAnswer);
  }

  readonly #onAnswer = (): void => {
    this.#hang = null;
    this.#recoveredAt = this.#clock.now();
  };
}

const TIMEOUT_SECONDS = 5;
/** How long after a hang the timeout stays doubled. */
const PATIENT_MS = 60_000;
