/**
 * The hang timeout that a tab announces, which its followers honor while it leads.
 *
 * A job with a long synchronous step blocks each successor too, so with a fixed timeout it would
 * restart forever. A tab that replaces a hung leader therefore asks for twice that leader's timeout
 * (B7d).
 */
export class Patience {
  timeoutMs: number;
  readonly #baseMs: number;
  readonly #mark: (timeoutMs: number) => () => void;
  #unmark = (): void => undefined;
  #expiresAt = 0;

  /** `mark` shows an extended timeout to tabs that open later, until its result is called. */
  constructor(baseMs: number, mark: (timeoutMs: number) => () => void) {
    this.#mark = mark;
    this.timeoutMs = this.#baseMs = baseMs;
  }

  /** This tab has replaced a leader that was silent for `timeoutMs`. */
  extend(timeoutMs: number, now: number): void {
    this.timeoutMs = Math.max(this.#baseMs, Math.min(2 * timeoutMs, MAX_TIMEOUT_MS));
    this.#unmark = this.#mark(this.timeoutMs);
    this.renew(now);
  }

  /** This tab has stalled, so its work may still need the longer timeout. */
  renew(now: number): void {
    this.#expiresAt = now + MEMORY_MS;
  }

  reset(): void {
    this.timeoutMs = this.#baseMs;
    this.#unmark();
  }

  hasExpired(now: number): boolean {
    return this.timeoutMs > this.#baseMs && now >= this.#expiresAt;
  }
}

const MAX_TIMEOUT_MS = 30_000;
/** Leaves a job time to download what it then blocks on. */
const MEMORY_MS = 120_000;
