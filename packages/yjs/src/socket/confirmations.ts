import type { Reply } from './messages.ts';

/**
 * The confirmations that a page's sockets are waiting for, including sockets that have closed.
 *
 * A socket asks by repeating `attach`, which the leader of any release answers with `accepted`.
 * Messages stay in order, so that answer shows that the leader has passed on all earlier writes.
 */
export class Confirmations {
  /** By socket id, oldest first. A request that is void keeps its place, without a callback. */
  #waiting: { readonly id: number; onConfirmed: (() => void) | null }[] = [];

  add(id: number, onConfirmed: () => void): void {
    this.#waiting.push({ id, onConfirmed });
  }

  onReply(id: number, { type }: Reply): void {
    if (type === 'message') return;

    for (const request of this.#waiting.filter((each) => each.id === id)) {
      if (type === 'accepted') {
        this.#waiting = this.#waiting.filter((each) => each !== request);
        request.onConfirmed?.();
        return;
      }
      // The socket had been moved or dropped, so its writes may have gone to a closed connection.
      request.onConfirmed = null;
    }
  }

  /** Call it when answers may never arrive, as after a gap or a change of leader. */
  clear(): void {
    this.#waiting = [];
  }
}
