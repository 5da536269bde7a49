import {
  ITEM_OVERHEAD_BYTES,
  type Payload,
  STREAM_WINDOW_BYTES,
  sizeOfPayload,
} from '../../service/delegate.ts';
import type { Outbox } from './outbox.ts';

/**
 * Reads an `eventStream()` in a worker ahead of the page, which takes the items in batches (L7).
 *
 * The page's requests queue behind a socket's messages. If each of them fetched its items from the
 * source, a burst would overflow the source's buffer although every reader is keeping up.
 */
export class ReadAhead {
  readonly #iterator: AsyncIterator<unknown>;
  readonly #outbox: Outbox;
  #items: Payload[] = [];
  #sizeBytes = 0;
  #failure: { error: unknown } | undefined;
  #hasEnded = false;
  #onProgress: (() => void) | undefined;
  #onRoom: (() => void) | undefined;

  constructor(iterator: AsyncIterator<unknown>, outbox: Outbox) {
    this.#iterator = iterator;
    this.#outbox = outbox;
    void this.#read();
  }

  /** Waits for an item, and returns all that have been read. The result is empty at the end. */
  async take(): Promise<Payload[]> {
    if (this.#items.length === 0 && !this.#hasEnded) {
      await new Promise<void>((resolve) => (this.#onProgress = resolve));
    }
    const items = this.#items;
    if (items.length === 0 && this.#failure) throw this.#failure.error;
    this.#items = [];
    this.#sizeBytes = 0;
    this.#onRoom?.();
    return items;
  }

  async #read(): Promise<void> {
    try {
      for (;;) {
        const { done, value } = await this.#iterator.next();
        if (done) break;

        const item = this.#outbox.pack(value, 'item');
        this.#items.push(item);
        this.#sizeBytes += ITEM_OVERHEAD_BYTES + sizeOfPayload(item);
        this.#onProgress?.();

        if (this.#sizeBytes >= STREAM_WINDOW_BYTES) {
          await new Promise<void>((resolve) => (this.#onRoom = resolve));
        }
      }
    } catch (error) {
      this.#failure = { error };
    }

    this.#hasEnded = true;
    this.#onProgress?.();
  }
}
