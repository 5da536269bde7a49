/** Options for {@link Backoff}. */
export interface BackoffOptions {
  /**
   * Upper bound of the first delay, in milliseconds.
   * @defaultValue 250, about one connection setup on a good network
   */
  readonly baseMs?: number;
  /**
   * Upper bound of every later delay, in milliseconds.
   * @defaultValue 10000
   */
  readonly maxMs?: number;
  /**
   * Returns a number in [0, 1).
   * @defaultValue `Math.random`
   */
  readonly random?: (() => number) | undefined;
}

/**
 * Exponential backoff with full jitter: delay n is uniform in [0, min(`maxMs`, `baseMs` · 2ⁿ)).
 * Jitter is applied after the cap, so clients that failed together do not retry in lockstep.
 *
 * @example
 * const backoff = new Backoff();
 * socket.onopen = () => backoff.reset();
 * socket.onclose = () => setTimeout(connect, backoff.nextDelayMs());
 */
export class Backoff {
  readonly #options: BackoffOptions;
  #failures = 0;

  constructor(options: BackoffOptions = {}) {
    this.#options = options;
  }

  /**
   * Records a failure.
   *
   * @param firstMs - Replaces the upper bound, but only for the first failure since `reset()`. A
   * server can use it to spread out reconnects, but not to make clients reconnect in a tight loop.
   * @returns The delay before the next attempt, in milliseconds.
   */
  nextDelayMs(firstMs?: number): number {
    const { baseMs = 250, maxMs = 10_000, random = Math.random } = this.#options;
    const failures = this.#failures++;
    const boundMs = failures === 0 ? (firstMs ?? baseMs) : Math.min(maxMs, baseMs * 2 ** failures);
    return random() * boundMs;
  }

  /** Starts again from the shortest delay. */
  reset(): void {
    this.#failures = 0;
  }
}
