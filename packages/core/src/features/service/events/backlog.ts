import { type Payload, sizeOfPayload } from '../protocol/payload.ts';

/**
 * Bounds what waits for a slow reader. Once it is full, it stays so until the reader has caught up.
 * Admitting each event as soon as it fits would give the reader a gap after every other one.
 */
export class Backlog {
  readonly #onCaughtUp: () => void;
  #length = 0;
  #sizeBytes = 0;
  /**
   * How much of the largest item does not count. Otherwise one large value would cost the next
   * event.
   */
  #exemptBytes = 0;
  #isFull = false;

  /** @param onCaughtUp - Called when a full backlog has been emptied. */
  constructor(onCaughtUp: () => void) {
    this.#onCaughtUp = onCaughtUp;
  }

  /** The number of items. Each `add()` needs a `remove()` of its own. */
  get length(): number {
    return this.#length;
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  add(sizeBytes: number): void {
    this.#length += 1;
    this.#sizeBytes += sizeBytes;
    this.#exemptBytes = Math.max(this.#exemptBytes, sizeBytes - MAX_COST_BYTES);
    this.#isFull ||= this.#sizeBytes - this.#exemptBytes >= MAX_BACKLOG_BYTES;
  }

  remove(sizeBytes: number): void {
    this.#length -= 1;
    this.#sizeBytes -= sizeBytes;
    if (this.#length === 0) this.#exemptBytes = 0;
    if (!this.#isFull || this.#length > 0) return;
    this.#isFull = false;
    this.#onCaughtUp();
  }
}

/** What a payload counts toward a backlog. */
export function costOf(payload: Payload): number {
  return OVERHEAD_BYTES + sizeOfPayload(payload, MAX_BACKLOG_BYTES);
}

export const MAX_BACKLOG_BYTES = 32 * 1024 * 1024;
const MAX_COST_BYTES = 1024 * 1024;
/** Limits a backlog to 65,536 tiny events, which is well below what makes a session restart. */
const OVERHEAD_BYTES = 512;
