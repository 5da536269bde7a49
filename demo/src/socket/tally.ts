import type { Order, Snapshot } from './api.ts';

/** More than the tallest window shows. */
const RECENT = 12;

/** Checks what a member renders, from its snapshot's cursor on. It trusts nothing in feed.ts. */
export class Tally {
  received = 0;
  missed = 0;
  /** Orders that came again, or after a later one. */
  repeated = 0;
  /** Orders that the server could not replay, so that a new snapshot took their place. */
  covered = 0;
  /** Newest first. */
  recent: readonly Order[] = [];
  #highestId = 0;

  /** Replaces the orders, and keeps the counts. */
  load({ orders, cursor }: Snapshot): void {
    if (this.#highestId > 0) this.covered += Math.max(0, cursor - this.#highestId);
    this.recent = orders;
    this.#highestId = cursor;
  }

  add(order: Order): void {
    const expected = this.#highestId + 1;
    this.received++;
    if (order.id < expected) this.repeated++;
    else {
      this.missed += order.id - expected;
      this.#highestId = order.id;
      this.recent = [order, ...this.recent].slice(0, RECENT);
    }
  }
}
