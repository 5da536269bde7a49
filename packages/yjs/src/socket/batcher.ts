import { type Frame, sizeOf } from './messages.ts';

/**
 * Combines a burst of frames into a few messages, because a message between two pages costs far
 * more than a small frame does (Y43). The first frame is sent immediately, so a keystroke never
 * waits.
 */
export class Batcher<Item> {
  readonly #send: (items: Item[]) => void;
  readonly #defer: (callback: () => void) => void;
  #items: Item[] = [];
  #bytes = 0;
  #isCollecting = false;

  /** @param defer - Decides how long the frames that follow the first one are collected. */
  constructor(send: (items: Item[]) => void, defer: (callback: () => void) => void) {
    this.#send = send;
    this.#defer = defer;
  }

  /** @param frame - The frame that `item` carries. */
  add(item: Item, frame: Frame): void {
    this.#items.push(item);
    this.#bytes += sizeOf(frame);
    if (!this.#isCollecting) this.#sendAndCollect();
    else if (this.#bytes >= FULL_BATCH_BYTES) this.flush();
  }

  /** Sends the waiting frames now. Call it before any message that must not overtake them. */
  flush(): void {
    const items = this.#items;
    this.#items = [];
    this.#bytes = 0;
    if (items.length > 0) this.#send(items);
  }

  #sendAndCollect(): void {
    this.#isCollecting = this.#items.length > 0;
    if (this.#isCollecting) this.#defer(() => this.#sendAndCollect());
    this.flush();
  }
}

/** Small enough that the recipient can start on a burst while the rest is still being made. */
const FULL_BATCH_BYTES = 64 * 1024;
