import type { Environment } from './environment.ts';

/** Paces retransmissions with exponential backoff. The first attempt is due immediately. */
export class Retry {
  readonly #env: Environment;
  #dueAt = -Infinity;
  #delayMs = FIRST_DELAY_MS;
  #bytesPerMs = SLOW_LINK_BYTES_PER_MS;

  constructor(env: Environment) {
    this.#env = env;
  }

  /** Whether the next attempt would be a retransmission. */
  get hasStarted(): boolean {
    return this.#dueAt > -Infinity;
  }

  /**
   * Returns whether to transmit now, and if so schedules the next attempt.
   *
   * @param bytes - How much has to travel before an answer can be expected.
   */
  attempt(bytes = 0): boolean {
    if (!this.#env.isDue(this.#dueAt)) return false;
    this.#schedule(bytes);
    return true;
  }

  /** Starts the backoff over, counting from a transmission or an answer that has just happened. */
  restart(bytes = 0): void {
    this.#delayMs = FIRST_DELAY_MS;
    this.#bytesPerMs = SLOW_LINK_BYTES_PER_MS;
    this.#schedule(bytes);
  }

  /** Holds back the next attempt, because a part of the answer has just arrived. */
  postpone(): void {
    this.restart();
    this.#dueAt += QUIET_MS;
  }

  #schedule(bytes: number): void {
    this.#dueAt = this.#env.now() + this.#delayMs + bytes / this.#bytesPerMs;
    // On a slower link than assumed, copies would otherwise pile up faster than they drain.
    this.#bytesPerMs = Math.max(this.#bytesPerMs / 3, SLOWEST_LINK_BYTES_PER_MS);
    this.#delayMs = Math.min(1.5 * this.#delayMs, LAST_DELAY_MS);
    this.#env.wakeAt(this.#dueAt);
  }
}

/** A transfer that has not been canceled is heard from more often than this. */
export const QUIET_MS = 5000;
const FIRST_DELAY_MS = 300;
const LAST_DELAY_MS = 2000;
/** 2 Mbit/s. Repeating a large message sooner would only congest the link further. */
const SLOW_LINK_BYTES_PER_MS = 250;
/** 128 kbit/s. */
const SLOWEST_LINK_BYTES_PER_MS = 16;
