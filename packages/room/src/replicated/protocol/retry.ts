import type { Environment } from './environment.ts';

/** Paces retransmissions with exponential backoff. The first attempt is due immediately. */
export class Retry {
  readonly #env: Environment;
  #dueAt = -Infinity;
  #startedAt = -Infinity;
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

  /**
   * Like {@link attempt}, but it also waits until `peer` has had time to answer. Behind a busy
   * server, the first copy is still in a queue, and each further one would lengthen it (R1a).
   */
  attemptWith(peer: string): boolean {
    const env = this.#env;
    if (!env.isDue(this.#dueAt)) return false;
    const patienceMs = Math.min(ROUND_TRIPS * env.serverRoundTripMs(peer), QUIET_MS);
    return env.isDue(this.#startedAt + patienceMs) && this.attempt();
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
    this.#startedAt = this.#env.now();
    this.#dueAt = this.#startedAt + this.#delayMs + bytes / this.#bytesPerMs;
    // On a slower link than assumed, copies would otherwise pile up faster than they drain.
    this.#bytesPerMs = Math.max(this.#bytesPerMs / 3, SLOWEST_LINK_BYTES_PER_MS);
    this.#delayMs = Math.min(1.5 * this.#delayMs, LAST_DELAY_MS);
    this.#env.wakeAt(this.#dueAt);
  }
}

/** A transfer that has not been canceled is heard from more often than this. */
export const QUIET_MS = 5000;
export const FIRST_DELAY_MS = 300;
const LAST_DELAY_MS = 2000;
/** Leaves a margin for a round trip that varies. */
const ROUND_TRIPS = 2;
/** 2 Mbit/s. Repeating a large message sooner would only congest the link further. */
const SLOW_LINK_BYTES_PER_MS = 250;
/** 128 kbit/s. */
const SLOWEST_LINK_BYTES_PER_MS = 16;
