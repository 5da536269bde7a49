/** A fixed-window rate limiter. */
export class RateLimiter {
  readonly #max: number;
  #since = -Infinity;
  #used = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Counts one attempt, and returns whether it is within the limit. */
  take(now: number, intervalMs: number): boolean {
    if (now >= this.#since + intervalMs) {
      this.#since = now;
      this.#used = 0;
    }
    return ++this.#used <= this.#max;
  }
}
