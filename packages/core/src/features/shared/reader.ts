import { Backlog, costOf } from '../service/delegate.ts';

/** An item, and the number of bytes that it adds to a reader's backlog. */
export interface Entry<Item> {
  readonly item: Item;
  readonly cost: number;
}

export const entryOf = <const Item>(item: Item): Entry<Item> => ({ item, cost: costOf([item]) });

interface ReaderOwner {
  /** A full backlog has been read. */
  onCaughtUp(): void;
  onClose(): void;
  /** Returns a promise if the next batch has to wait for it. */
  hold?(): Promise<void> | undefined;
}

/**
 * One listener's stream on the leader. An `eventStream()` ends when its reader falls behind, which
 * would unsubscribe a frozen tab's topic. This drops events instead, within the same bound as
 * `emit()` (H15).
 */
export class Reader<Item> implements AsyncIterableIterator<Item[]> {
  /**
   * As in `eventStream()`, `return()` works during a pending `next()`, so it is safe to read ahead.
   */
  readonly isEventStream = true;
  readonly #backlog: Backlog;
  readonly #owner: ReaderOwner;
  readonly #queue: Entry<Item>[] = [];
  #wake: (() => void) | undefined;
  #isClosed = false;

  constructor(owner: ReaderOwner) {
    this.#backlog = new Backlog(owner.onCaughtUp);
    this.#owner = owner;
  }

  push(entry: Entry<Item>): void {
    if (this.#backlog.isFull) return;
    this.#backlog.add(entry.cost);
    this.#queue.push(entry);
    this.#wake?.();
  }

  /**
   * Returns several items at a time, because copying and sending each by itself makes a burst three
   * times slower.
   */
  async next(): Promise<IteratorResult<Item[]>> {
    if (this.#queue.length === 0 && !this.#isClosed) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }

    const hold = this.#owner.hold?.();
    if (hold) await hold;
    if (this.#isClosed) return { done: true, value: undefined };

    const batch = this.#takeBatch();
    for (const { cost } of batch) this.#backlog.remove(cost);
    return { done: false, value: batch.map(({ item }) => item) };
  }

  async return(): Promise<IteratorResult<Item[]>> {
    if (!this.#isClosed) this.#owner.onClose();
    this.#isClosed = true;
    this.#queue.length = 0;
    this.#wake?.();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Dequeues as many entries as fit into a batch. An oversized entry gets a batch to itself. */
  #takeBatch(): Entry<Item>[] {
    let count = 0;
    let totalCost = 0;
    for (const { cost } of this.#queue) {
      totalCost += cost;
      if (count > 0 && totalCost > BATCH_COST) break;
      count += 1;
    }
    return this.#queue.splice(0, count);
  }
}

const BATCH_COST = 64 * 1024;
