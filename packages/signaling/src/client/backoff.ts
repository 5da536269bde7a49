const BASE_MS = 1_000;
const CAP_MS = 30_000;

/**
 * Delays before reconnecting: doubling from 1 s to 30 s, with the jitter over the whole delay and
 * applied after the cap. Jitter before the cap would bring all clients of a dead server back
 * together once they have reached it.
 */
export class Backoff {
  readonly #random: () => number;
  #failures = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  /**
   * The next delay in ms. A server that shuts down may ask for one of up to `spreadMs`, but only after a connection
   * that has lasted: else it could have its clients connect without end.
   */
  next(spreadMs = BASE_MS): number {
    const ceiling =
      this.#failures === 0 ? spreadMs : Math.min(CAP_MS, BASE_MS * 2 ** this.#failures);
    this.#failures += 1;
    return this.#random() * ceiling;
  }

  /** The connection has lasted: start over. */
  reset(): void {
    this.#failures = 0;
  }
}
