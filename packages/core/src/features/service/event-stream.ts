import { DoyenError } from '../../base/error.ts';
import { type Deferred, withResolvers } from '../../base/promise.ts';
import { checkOptions, checkValue, FUNCTION, integer, type Rules } from '../../base/validation.ts';

/** Options for `eventStream()`. */
export interface EventStreamOptions {
  /**
   * How many items may wait for the reader. One more fails the stream with `overflow`.
   * @defaultValue 10000
   */
  readonly maxBuffered?: number;
}

/**
 * Turns events into a stream that a method can return.
 *
 * Unlike an async generator, it unsubscribes as soon as its reader leaves, even while it is waiting for
 * an event. It never skips an item: a reader that falls too far behind receives the buffered items,
 * and then a {@link DoyenError} with the code `overflow`.
 *
 * @param subscribe - Runs when iteration begins, once per loop, and returns a function that
 * unsubscribes. `emit` adds an item. `fail` ends the stream with an error, after the buffered items.
 * @param options - The size of the buffer.
 * @returns An async iterable of the emitted items.
 * @throws TypeError or RangeError for an invalid argument.
 * @example
 * const methods = {
 *   prices: (symbol: string) => eventStream<number>((emit) => ticker.subscribe(symbol, emit)),
 * };
 */
export function eventStream<Item>(
  subscribe: (emit: (item: Item) => void, fail: (error: unknown) => void) => () => void,
  options: EventStreamOptions = {},
): AsyncIterable<Item> {
  checkValue('subscribe', subscribe, FUNCTION, 'eventStream()');
  checkOptions(RULES, options, 'eventStream()');
  const { maxBuffered = 10_000 } = options;
  return { [Symbol.asyncIterator]: () => new EventIterator(subscribe, maxBuffered) };
}

class EventIterator<Item> implements AsyncIterator<Item> {
  readonly #maxBuffered: number;
  readonly #items: Item[] = [];
  readonly #reads: Deferred<IteratorResult<Item>>[] = [];
  #unsubscribe: (() => void) | undefined;
  #failure: { error: unknown } | undefined;
  #isClosed = false;

  constructor(subscribe: Parameters<typeof eventStream<Item>>[0], maxBuffered: number) {
    this.#maxBuffered = maxBuffered;
    const unsubscribe = subscribe(
      (item) => this.#emit(item),
      (error) => this.#close({ error }),
    );
    checkValue('the result of subscribe', unsubscribe, FUNCTION, 'eventStream()');
    // A source that replays its history can overflow or fail before it returns.
    if (this.#isClosed) unsubscribe();
    else this.#unsubscribe = unsubscribe;
  }

  async next(): Promise<IteratorResult<Item>> {
    if (this.#items.length > 0) return { done: false, value: this.#items.shift() as Item };
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure) throw failure.error;
    if (this.#isClosed) return { done: true, value: undefined };
    const read = withResolvers<IteratorResult<Item>>();
    this.#reads.push(read);
    return read.promise;
  }

  async return(): Promise<IteratorResult<Item>> {
    this.#items.length = 0;
    this.#failure = undefined;
    this.#close();
    return { done: true, value: undefined };
  }

  #emit(item: Item): void {
    if (this.#isClosed) return;
    const read = this.#reads.shift();
    if (read) read.resolve({ done: false, value: item });
    else if (this.#items.length < this.#maxBuffered) this.#items.push(item);
    else {
      const message = `eventStream(): the reader fell more than ${this.#maxBuffered} items behind. Restart from the last item, read faster, or raise maxBuffered.`;
      this.#close({ error: new DoyenError('overflow', message) });
    }
  }

  #close(failure?: { error: unknown }): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#failure = failure;
    for (const read of this.#reads.splice(0)) this.next().then(read.resolve, read.reject);
    this.#unsubscribe?.();
  }
}

const RULES: Rules<EventStreamOptions> = { maxBuffered: /* @__PURE__ */ integer(1) };
