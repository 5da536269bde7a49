import { emit, isDue, wake } from '../context.ts';
import { post } from '../members/router.ts';
import { epochOf, type View } from '../members/view.ts';

/** The leader's offer of its lead to another member, repeated until that one leads (E13, Q10). */
export class Transfer {
  /** Instance of the member that is to take over. */
  to: string | null = null;
  readonly #view: View;
  readonly #timeoutMs: number;
  #until = 0;
  #sendAt = 0;

  constructor(view: View, timeoutMs: number) {
    this.#view = view;
    this.#timeoutMs = timeoutMs;
  }

  /** An offer that replaces an open one keeps the end of that one. */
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

  /** Repeats the offer when that is due. True when the target has not taken over in time: the transfer has failed. */
  poll(): boolean {
    const view = this.#view;
    if (!this.to) return false;
    if (isDue(view, this.#until)) this.end(false);
    else if (isDue(view, this.#sendAt)) {
      this.#sendAt = view.now + RETRY_MS;
      post(view, this.to, { type: 'transfer', epoch: epochOf(view) });
      wake(view, this.#sendAt);
    }
    return !this.to;
  }
}

const RETRY_MS = 500;
