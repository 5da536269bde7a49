// Keeps a process's rooms within its heap (D52).
//
// The heap's own statistics would not do: they include garbage, name no room, and rise only once it
// is too late. So each room's memory is estimated, and what it is about to parse is counted first.
import type { Store } from '@doyen/core/store';
import { footprintOfText } from '../replicated/value/footprint.ts';
import { type MemoryRequest, type MemoryShare, OUT_OF_MEMORY } from '../server/memory.ts';
import { heaviest, sum } from '../server/shares.ts';
import { heapLimit } from './heap-limit.ts';

export class MemoryBudget {
  readonly #heapBytes: number;
  readonly #shares = new Set<Share>();
  /** What recently closed rooms took. Their pages keep returning, and each load takes seconds. */
  readonly #evicted = new Map<string, { readonly bytes: number; readonly until: number }>();
  /** At least the `bytes` of all shares, so that most writes need not add them up. */
  #maxBytes = 0;

  constructor(heapBytes = heapLimit()) {
    this.#heapBytes = heapBytes;
  }

  /** @throws an `out-of-memory` error if the room does not fit. */
  open(request: MemoryRequest): MemoryShare {
    const share = new Share(this, request, this.#evicted.get(request.roomId)?.bytes ?? ROOM_BYTES);
    this.#shares.add(share);
    this.onGrowth(share.bytes);
    if (!share.error) return share;

    share.release();
    throw share.error;
  }

  /** Closes the heaviest rooms of the heaviest principals, until the others fit. */
  onGrowth(bytes: number): void {
    const limit = MAX_HEAP_SHARE * this.#heapBytes;
    this.#maxBytes += bytes;
    if (this.#maxBytes <= limit) return;

    const fits = () => this.#bytesOf(this.#staying) <= limit;
    while (!this.#refreshUntil(fits)) this.#evictHeaviest();
    this.#maxBytes = this.#bytesOf(this.#shares);
  }

  /** Whether this much can be allocated for a moment, beside all that is held or expected. */
  hasHeadroom(bytes: number): boolean {
    const usedBytes = () => sum(this.#shares, (share) => share.bytes + share.expectedBytes);
    return this.#refreshUntil(() => usedBytes() + bytes <= MAX_PEAK_HEAP_SHARE * this.#heapBytes);
  }

  /** Refuses a room that cannot load now. If a heavier room is in its way, that one closes too. */
  refuse(share: Share, loadBytes: number): void {
    const limit = MAX_PEAK_HEAP_SHARE * this.#heapBytes;
    const staying = this.#staying;
    const isLasting = this.#bytesOf(staying) + loadBytes > limit;
    const other = heaviest(staying, (each) => (each === share ? loadBytes : each.bytes));
    if (isLasting && other && other !== share) this.#evict(other);
    share.error ??= this.#errorFor(loadBytes);
  }

  remove(share: Share): void {
    this.#shares.delete(share);
  }

  sweep(): void {
    for (const [roomId, { until }] of this.#evicted) {
      if (performance.now() >= until) this.#evicted.delete(roomId);
    }
  }

  /**
   * Weighs rooms again until `fits`, and returns whether it does. An estimate counts every write as
   * growth, so many small rooms that only overwrite their values could otherwise evict a quiet one.
   */
  #refreshUntil(fits: () => boolean): boolean {
    if (fits()) return true;
    const stalestFirst = this.#staying.sort((a, b) => b.unweighedBytes - a.unweighedBytes);
    return stalestFirst.some((share) => share.refresh() && fits());
  }

  #evictHeaviest(): void {
    // A room that is opening counts double, or two similar rooms would keep replacing each other.
    const weigh = ({ bytes, isOpen }: Share) => (isOpen ? bytes : 2 * bytes);
    this.#evict(heaviest(this.#staying, weigh) as Share);
  }

  #evict(share: Share): void {
    const { bytes, isOpen, request } = share;
    share.error = this.#errorFor(bytes);
    if (!isOpen) return;

    this.#evicted.set(request.roomId, { bytes, until: performance.now() + REMEMBER_MS });
    request.onEvicted(share.error);
  }

  #errorFor(bytes: number): Error {
    const [roomMb, heapMb] = [bytes, this.#heapBytes].map((each) => Math.ceil(each / 2 ** 20));
    const message = `The room needs about ${roomMb} MB of memory, which this process cannot spare from its heap of ${heapMb} MB. It stays saved, and its pages keep trying to open it. Raise --max-old-space-size, add an instance, or admit fewer rooms in authorize.`;
    return Object.assign(new Error(message), { code: OUT_OF_MEMORY });
  }

  /** The shares of the rooms that are not closing. */
  get #staying(): Share[] {
    return [...this.#shares].filter(({ error }) => !error);
  }

  #bytesOf(shares: Iterable<Share>): number {
    return sum(shares, ({ bytes }) => bytes);
  }
}

class Share implements MemoryShare {
  readonly request: MemoryRequest;
  readonly principal: string;
  error: Error | undefined;
  isOpen = false;
  readonly #budget: MemoryBudget;
  #weighedBytes: number;
  /** What the entries since the room was weighed can have added. */
  #addedBytes = 0;
  /** The part of that which is still being written, and which `weigh()` would miss. */
  #writingBytes = 0;
  #loadingBytes = 0;
  /** What admitted messages may add. Calls that change nothing add nothing, so this expires. */
  #admitted = { bytes: 0, until: 0 };

  constructor(budget: MemoryBudget, request: MemoryRequest, bytes: number) {
    this.#budget = budget;
    this.request = request;
    this.principal = request.principal;
    this.#weighedBytes = bytes;
  }

  watch(store: Required<Store>): Required<Store> {
    const journal = (key: string) => {
      const inner = store.journal(key);
      return {
        ...inner,
        read: async () => this.#onRead(await inner.read()),
        append: (entry: string) => {
          this.#onAppend(entry);
          return inner.append(entry).finally(() => (this.#writingBytes = 0));
        },
      };
    };
    return { ...store, journal };
  }

  onLoaded(): void {
    this.isOpen = true;
    this.#loadingBytes = 0;
    if (this.error) {
      this.request.onEvicted(this.error);
      return;
    }
    this.#weigh();
    this.#budget.onGrowth(this.bytes);
  }

  add(bytes: number): void {
    this.#addedBytes += bytes;
    this.#budget.onGrowth(bytes);
  }

  admits(json: string): boolean {
    const bytes = footprintOfText(json);
    // While its action runs, an input is in memory both as the action's copy and in the value.
    if (this.error || !this.#budget.hasHeadroom(2 * bytes)) return false;
    this.#admitted = { bytes: this.#admittedBytes + bytes, until: performance.now() + RUNNING_MS };
    return true;
  }

  /** Weighs the room again, unless it has not changed. Returns whether it did. */
  refresh(): boolean {
    if (!this.isOpen || this.unweighedBytes === 0) return false;
    this.#weigh();
    return true;
  }

  release(): void {
    this.#budget.remove(this);
  }

  get bytes(): number {
    return this.#weighedBytes + this.#addedBytes;
  }

  get unweighedBytes(): number {
    return this.#addedBytes - this.#writingBytes;
  }

  get expectedBytes(): number {
    return this.#loadingBytes + this.#admittedBytes;
  }

  get #admittedBytes(): number {
    return performance.now() < this.#admitted.until ? this.#admitted.bytes : 0;
  }

  #onRead(entries: string[]): string[] {
    const bytes = sum(entries, footprintOfText);
    // What the room took when it last closed is part of this load.
    const extraBytes = Math.max(0, bytes - this.bytes);
    if (!this.#budget.hasHeadroom(extraBytes)) this.#budget.refuse(this, bytes);
    if (this.error) throw this.error;
    this.#loadingBytes = extraBytes;
    return entries;
  }

  #onAppend(entry: string): void {
    // Waiting for a share of the room's size keeps the cost of weighing in proportion to the writes.
    if (this.#addedBytes > Math.max(this.#weighedBytes / 2, MIN_UNWEIGHED_BYTES)) this.refresh();

    const bytes = footprintOfText(entry);
    this.#writingBytes = bytes;
    // An entry has an input twice: in the log, and in the value.
    this.#admitted.bytes = Math.max(0, this.#admittedBytes - bytes / 2);
    this.add(bytes);
  }

  #weigh(): void {
    this.#weighedBytes = ROOM_BYTES + this.request.weigh();
    this.#addedBytes = this.#writingBytes;
  }
}

/** What open rooms may hold. The rest is for the application, and for parsing and running calls. */
const MAX_HEAP_SHARE = 0.5;
const MAX_PEAK_HEAP_SHARE = 0.75;
/** An empty room's node. */
const ROOM_BYTES = 64 * 1024;
const MIN_UNWEIGHED_BYTES = 2 * 1024 * 1024;
const RUNNING_MS = 5000;
const REMEMBER_MS = 60_000;
