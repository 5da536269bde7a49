import type { Clock } from '@doyen/core/internal';

/**
 * Schedules the daily jobs of an open page: renewing its own copy, and deleting expired ones (R28).
 */
export class Upkeep {
  readonly #clock: Clock;
  readonly #renew: () => void;
  #cancel: (() => void) | undefined;
  #isSweepDue = true;

  constructor(clock: Clock, renew: () => void) {
    this.#clock = clock;
    this.#renew = renew;
  }

  /**
   * Call this after each save. The first renewal comes early, because a page that had found the
   * journal empty may have deleted it just after this one's first write.
   */
  start(): void {
    this.#cancel ??= this.#schedule(FIRST_RENEWAL_MS);
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Returns `true` at first, and then once a day. */
  takeDueSweep(): boolean {
    const wasDue = this.#isSweepDue;
    this.#isSweepDue = false;
    return wasDue;
  }

  #schedule(delayMs: number): () => void {
    return this.#clock.timer(() => {
      this.#cancel = this.#schedule(DAY_MS);
      this.#isSweepDue ||= delayMs === DAY_MS;
      this.#renew();
    }, delayMs);
  }
}

const FIRST_RENEWAL_MS = 10_000;
const DAY_MS = 24 * 60 * 60 * 1000;
