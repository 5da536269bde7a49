/** The time from the end of a client's permission until the server admits it again (W19e). */
export class Expiry {
  #firstFailureAtMs: number | undefined;
  #failureCount = 0;

  /** Counts a failure of `token()`, and returns whether to present the last token instead. */
  recordTokenFailure(): boolean {
    this.#firstFailureAtMs ??= performance.now();
    this.#failureCount += 1;

    // Time also passes while a phone is locked. By that alone, one that woke before its radio would
    // be denied for its old token.
    const isLasting = performance.now() - this.#firstFailureAtMs >= GRACE_MS;
    return isLasting && this.#failureCount >= MIN_FAILURES;
  }
}

const GRACE_MS = 30_000;
const MIN_FAILURES = 4;
