/** How full a bucket was at `now`. */
export interface Level {
  readonly tokens: number;
  readonly now: number;
}

/**
 * Allows `perSec` units a second in bursts of `burst`. The bucket charges refused units too, so a client
 * that keeps sending runs up a debt. A debt of one burst, the largest possible, marks a flood.
 */
export class TokenBucket {
  readonly #burst: number;
  readonly #perMs: number;
  #tokens: number;
  #at: number;

  /** A new bucket is full, unless it is made of the `level` of another one. */
  constructor({
    perSec,
    burst,
    now,
    tokens = burst,
  }: { perSec: number; burst: number; now: number; tokens?: number }) {
    this.#burst = burst;
    this.#perMs = perSec / 1000;
    this.#tokens = tokens;
    this.#at = now;
  }

  /** Charges `cost`; gives the ms to wait until there is credit again, 0 when it was covered. */
  take(cost: number, now: number): number {
    this.#refill(now);
    this.#tokens = Math.max(this.#tokens - cost, -this.#burst);
    return this.#tokens >= 0 ? 0 : Math.ceil((1 - this.#tokens) / this.#perMs);
  }

  get level(): Level {
    return { tokens: this.#tokens, now: this.#at };
  }

  /** Whether the debt has reached one burst. */
  get isFlooded(): boolean {
    return this.#tokens <= -this.#burst;
  }

  /** Whether the bucket is full, like a new one. */
  isFull(now: number): boolean {
    this.#refill(now);
    return this.#tokens >= this.#burst;
  }

  /** The bucket is full again at this time if nothing more is taken from it. */
  get fullAt(): number {
    return this.#at + Math.ceil((this.#burst - this.#tokens) / this.#perMs);
  }

  #refill(now: number): void {
    const elapsed = Math.max(0, now - this.#at);
    this.#at = Math.max(this.#at, now);
    this.#tokens = Math.min(this.#burst, this.#tokens + elapsed * this.#perMs);
  }
}
