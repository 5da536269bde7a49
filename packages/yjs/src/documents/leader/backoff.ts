/** An exponential backoff with jitter. It starts over after a long time without failures. */
export class Backoff {
  readonly #firstMs: number;
  readonly #maxMs: number;
  #delayMs = 0;
  #failedAt = -Infinity;
  #until = -Infinity;

  constructor(firstMs: number, maxMs: number) {
    this.#firstMs = firstMs;
    this.#maxMs = maxMs;
  }

  /** Returns how long to sleep, which is a little longer than the wait, as a timer can be early. */
  onFailure(): number {
    const now = performance.now();
    const isRecent = now - this.#failedAt < 10 * this.#maxMs;
    this.#delayMs = isRecent ? Math.min(this.#delayMs * 2, this.#maxMs) : this.#firstMs;

    const waitMs = this.#delayMs * (1 - Math.random() / 4);
    this.#failedAt = now;
    this.#until = now + waitMs;
    return waitMs + 2;
  }

  shorten(): void {
    this.#until = Math.min(this.#until, this.#failedAt + this.#firstMs - 2);
  }

  get isWaiting(): boolean {
    return performance.now() < this.#until;
  }
}
