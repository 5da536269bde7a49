import { Backlog, costOf, type PostedError } from '../../service/delegate.ts';

/** What the leader streams to one listener of a topic. */
export type TopicItem =
  | { readonly type: 'event'; readonly event: unknown }
  /** The topic is subscribed, and earlier events may be missing. */
  | { readonly type: 'gap' }
  | { readonly type: 'error'; readonly error: PostedError };

/** An item, and the number of bytes that it adds to a reader's backlog. */
export interface Entry {
  readonly item: TopicItem;
  readonly cost: number;
}

export const entryOf = (item: TopicItem): Entry => ({ item, cost: costOf([item]) });

/**
 * One listener's stream on the leader. An `eventStream()` ends when its reader falls behind, which
 * would unsubscribe a frozen tab's topic. This drops events instead, within the same bound as
 * `emit()` (H15).
 */
export class Reader implements AsyncIterableIterator<TopicItem[]> {
  /**
   * As in `eventStream()`, `return()` works during a pending `next()`, so it is safe to read ahead.
   */
  readonly isEventStream = true;
  readonly #backlog: Backlog;
  readonly #onClose: () => void;
  readonly #queue: Entry[] = [];
  #wake: (() => void) | undefined;
  #isClosed = false;

  /** @param owner - `onCaughtUp` is called when a full backlog has been read. */
  constructor(owner: { onCaughtUp(): void; onClose(): void }) {
    this.#backlog = new Backlog(owner.onCaughtUp);
    this.#onClose = owner.onClose;
  }

  push(entry: Entry): void {
    if (this.#backlog.isFull) return;
    this.#backlog.add(entry.cost);
    this.#queue.push(entry);
    this.#wake?.();
  }

  /**
   * Returns several items at a time, because copying and sending each by itself makes a burst three
   * times slower.
   */
  async next(): Promise<IteratorResult<TopicItem[]>> {
    if (this.#queue.length === 0 && !this.#isClosed) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#isClosed) return { done: true, value: undefined };
    const batch = this.#takeBatch();
    for (const { cost } of batch) this.#backlog.remove(cost);
    return { done: false, value: batch.map(({ item }) => item) };
  }

  async return(): Promise<IteratorResult<TopicItem[]>> {
    if (!this.#isClosed) this.#onClose();
    this.#isClosed = true;
    this.#queue.length = 0;
    this.#wake?.();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Dequeues as many entries as fit into a batch. An oversized entry gets a batch to itself. */
  #takeBatch(): Entry[] {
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
