/** Lets a node do something a number of times in each interval. */
export class RateLimiter {
  readonly #max: number;
  #since = -Infinity;
  #used = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Whether the node may do it once more now, which then counts as done. */
  take(now: number, intervalMs: number): boolean {
    if (now >= this.#since + intervalMs) {
      this.#since = now;
      this.#used = 0;
    }
    return ++this.#used <= this.#max;
  }
}
