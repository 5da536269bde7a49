import type { Order } from './api.ts';

/** More than the tallest window shows. */
const RECENT = 12;

/** Checks what a member renders, starting from its first order. It trusts nothing in feed.ts. */
export class Tally {
  received = 0;
  missed = 0;
  /** Orders that came again, or after a later one. */
  repeated = 0;
  /** Newest first. */
  recent: readonly Order[] = [];
  #highestId: number | undefined;

  add(order: Order): void {
    const expected = (this.#highestId ?? order.id - 1) + 1;
    this.received++;
    if (order.id < expected) this.repeated++;
    else {
      this.missed += order.id - expected;
      this.#highestId = order.id;
      this.recent = [order, ...this.recent].slice(0, RECENT);
    }
  }
}
