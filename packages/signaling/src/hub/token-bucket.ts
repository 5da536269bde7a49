/** How full a bucket was at `now`. */
export interface Level {
  readonly tokens: number;
  readonly now: number;
}

/**
 * Allows `perSec` units per second, in bursts of up to `burst`. Unlike a standard token bucket it
 * also charges for rejected units, so a client that keeps sending goes into debt. The debt is
 * capped at one burst, which counts as a flood.
 */
export class TokenBucket {
  readonly #burst: number;
  readonly #perMs: number;
  #tokens: number;
  #at: number;

  /** The bucket starts full unless `tokens` is given. */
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

  /**
   * Charges `cost`. Returns 0 if it was covered, or else the milliseconds until tokens are
   * available.
   */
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

  isFull(now: number): boolean {
    this.#refill(now);
    return this.#tokens >= this.#burst;
  }

  /** When the bucket will be full if nothing more is taken. */
  get fullAt(): number {
    return this.#at + Math.ceil((this.#burst - this.#tokens) / this.#perMs);
  }

  #refill(now: number): void {
    const elapsed = Math.max(0, now - this.#at);
    this.#at = Math.max(this.#at, now);
    this.#tokens = Math.min(this.#burst, this.#tokens + elapsed * this.#perMs);
  }
}
