import { emit, isDue, wake } from '../context.ts';
import { post } from '../members/router.ts';
import { epochOf, type View } from '../members/view.ts';

/**
 * Repeats an offer of leadership until the target takes over or time runs out (E13, Q10). Compare
 * Ongaro's dissertation, section 3.10.
 */
export class Transfer {
  /** The target's instance. */
  to: string | null = null;
  readonly #view: View;
  readonly #timeoutMs: number;
  #until = 0;
  #sendAt = 0;

  constructor(view: View, timeoutMs: number) {
    this.#view = view;
    this.#timeoutMs = timeoutMs;
  }

  /** Replacing a pending offer keeps its deadline. */
  begin(instance: string): void {
    this.#sendAt = this.#view.now;
    if (!this.to) this.#until = this.#sendAt + this.#timeoutMs;
    this.to = instance;
    wake(this.#view);
  }

  end(ok: boolean): void {
    if (this.to) emit(this.#view, { type: 'transferdone', ok });
    this.to = null;
  }

  /** Resends the offer when due. Returns true if the transfer just timed out. */
  poll(): boolean {
    const view = this.#view;
    if (!this.to) return false;
    if (isDue(view, this.#until)) {
      this.end(false);
    } else if (isDue(view, this.#sendAt)) {
      // The target can accept an offer for `OFFER_MS`. If the last one lasted until the deadline,
      // the acceptance could arrive after this leader had started its job again (Q10d).
      const lastAt = this.#until - 2 * OFFER_MS;
      this.#sendAt = view.now < lastAt ? Math.min(view.now + OFFER_MS, lastAt) : this.#until;
      post(view, this.to, { type: 'transfer', epoch: epochOf(view) });
      wake(view, this.#sendAt);
    }
    return !this.to;
  }
}

/**
 * The leader repeats an offer this often. Accepting an older one could depose a leader that has
 * resumed.
 */
export const OFFER_MS = 500;
