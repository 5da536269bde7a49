import { SYSTEM_CLOCK, within } from '@doyen/core/internal';
import type { Member } from './member.ts';

/**
 * The time from when a room's last visitor has gone until the room closes, or another arrives. It
 * lasts until the timers that were soon due at its start have fired (D5a). The timers that those
 * set do not count, or a repeating one would keep an abandoned room running forever.
 */
export class Vacancy {
  readonly #member: Member;
  readonly #onEnd: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isCanceled = false;

  constructor(member: Member, onEnd: () => void) {
    this.#member = member;
    this.#onEnd = onEnd;
    void this.#start();
  }

  cancel(): void {
    this.#isCanceled = true;
    clearTimeout(this.#timer);
  }

  async #start(): Promise<void> {
    const startedAt = performance.now();
    // The last visitor's calls may still be running, and can set timers too.
    await within(IDLE_MS, this.#member.whenSaved(), { clock: SYSTEM_CLOCK });
    if (this.#isCanceled) return;

    const soon = this.#member.timers().filter(({ delayMs }) => delayMs <= MAX_EMPTY_MS);
    const awaited = new Set(soon.map(({ id }) => id));
    const giveUpAt = performance.now() + MAX_EMPTY_MS + MAX_LATENESS_MS;

    const check = (): void => {
      const next = this.#member.timers().find(({ id }) => awaited.has(id));
      if (!next || performance.now() >= giveUpAt) {
        this.#onEnd();
        return;
      }
      // Any timer can cancel the awaited ones, so do not sleep until the next of those is due.
      this.#timer = setTimeout(check, Math.min(Math.max(next.delayMs, 0) + FIRING_MS, IDLE_MS));
    };
    this.#timer = setTimeout(check, Math.max(0, startedAt + IDLE_MS - performance.now()));
  }
}

/** How long any empty room stays open. It is long enough for a page to reload. */
const IDLE_MS = 5000;
/** Long enough for a seat to be held during a checkout. */
const MAX_EMPTY_MS = 900_000;
/** How long an overdue timer is awaited. One that cannot run must not keep the room open. */
const MAX_LATENESS_MS = 60_000;
/** The time that a timer usually needs to run and be saved. */
const FIRING_MS = 250;
