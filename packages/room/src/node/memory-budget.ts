// Keeps a process's rooms within its heap (D52).
//
// The heap's own statistics would not do: they include garbage, name no room, and rise only once it
// is too late. So each room's memory is estimated, and what it is about to parse is counted first.
// The statistics only show how much the rest of the process held at the last full collection.
import type { Store } from '@doyen/core/store';
import { footprintOfText } from '../replicated/value/footprint.ts';
import { type MemoryRequest, type MemoryShare, OUT_OF_MEMORY } from '../server/memory.ts';
import { heaviest, sum } from '../server/shares.ts';
import { heapLimit } from './heap-limit.ts';
import { selectVacant, selectVictims } from './victims.ts';

/** What the process held beside its rooms, at a full collection. */
interface Reading {
  readonly bytes: number;
  /** The part that it also held at the collection before, which is unlikely to be garbage. */
  readonly lastingBytes: number;
  readonly at: number;
}

/** The time from when the rooms seem too large until they have been weighed, or do fit. */
interface Review {
  limit: number;
  readonly cause: string | undefined;
  /** Those that have yet to be weighed, with the stalest last. */
  readonly stale: Share[];
}

export class MemoryBudget {
  readonly #heapBytes: number;
  /** Oldest first. */
  readonly #shares = new Set<Share>();
  /** What recently closed rooms took. Their pages keep returning, and each load takes seconds. */
  readonly #evicted = new Map<string, { readonly bytes: number; readonly until: number }>();
  /** At least the `bytes` of all shares, so that most writes need not add them up. */
  #maxBytes = 0;
  #application: Reading = { bytes: 0, lastingBytes: 0, at: 0 };
  #review: Review | undefined;

  constructor(heapBytes = heapLimit()) {
    this.#heapBytes = heapBytes;
  }

  /** @throws an `out-of-memory` error if the room does not fit. */
  open(request: MemoryRequest): MemoryShare {
    const share = new Share(this, request, this.#evicted.get(request.roomId)?.bytes ?? ROOM_BYTES);
    this.#shares.add(share);
    this.onArrival(share);
    if (!share.error) return share;

    share.release();
    throw share.error;
  }

  /**
   * Makes space for a room that is opening or has just loaded, or refuses it. What the application
   * held may be garbage by now, so on that account no other room with visitors closes.
   */
  onArrival(share: Share): void {
    const { lastingBytes, at } = this.#application;
    // Refused rooms allocate little, so the collection that corrects the reading could take hours.
    const isRecent = performance.now() < at + REMEMBER_MS;
    const limit = MAX_HEAP_SHARE * (this.#heapBytes - (isRecent ? lastingBytes : 0));

    if (this.#maxBytes + share.bytes > limit) {
      const staying = this.#staying;
      const totalExcess = weighSome(staleOf(staying), bytesOf(staying) - limit);
      const excessBytes = Math.min(totalExcess, share.bytes);
      const shortage = { excessBytes, limit, cause: share.principal };
      for (const victim of excessBytes > 0 ? selectVictims(staying, shortage) : []) {
        if (victim === share || victim.isVacant) this.#evict(victim);
      }
    }
    this.onGrowth(share, share.bytes);
  }

  onGrowth({ principal }: Share, bytes: number): void {
    this.#maxBytes += bytes;
    this.#shrinkTo(MAX_HEAP_SHARE * this.#heapBytes, principal);
  }

  /** A full collection has left `liveBytes`, so the application's part is known for now (D52b). */
  onCollection(liveBytes: number): void {
    const bytes = Math.max(0, liveBytes - this.#committedBytes);
    const lastingBytes = Math.min(bytes, this.#application.bytes);
    this.#application = { bytes, lastingBytes, at: performance.now() };
    this.#shrinkTo(MAX_COLLECTED_HEAP_SHARE * Math.max(0, this.#heapBytes - lastingBytes));
  }

  /** Whether this much can be allocated for a moment, beside all that is held or expected. */
  hasHeadroom(bytes: number): boolean {
    const excessBytes = this.#committedBytes + bytes - this.#peakLimit;
    return excessBytes <= 0 || weighSome(staleOf(this.#staying), excessBytes) <= 0;
  }

  /** Refuses a room that cannot load now, and makes space for its next attempt if it can. */
  refuse(share: Share, loadBytes: number): void {
    share.error ??= this.#errorFor(loadBytes);
    const staying = this.#staying;
    const excessBytes = bytesOf(staying) + loadBytes - this.#peakLimit;
    if (excessBytes <= 0) return;

    const vacant = selectVacant(staying, excessBytes);
    if (bytesOf(vacant) >= excessBytes) {
      for (const each of vacant) this.#evict(each);
      return;
    }

    // A heavier room that is in its way closes too, but not for what may be garbage.
    if (bytesOf(staying) + loadBytes <= MAX_PEAK_HEAP_SHARE * this.#heapBytes) return;
    const other = heaviest([share, ...staying], (each) =>
      each === share ? loadBytes : each.bytes,
    );
    if (other && other !== share) this.#evict(other);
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
   * Closes rooms until the others fit, but weighs them first. An estimate counts every write as
   * growth, so many small rooms that only overwrite their values could otherwise evict a quiet one.
   */
  #shrinkTo(limit: number, cause?: string): void {
    if (this.#maxBytes <= limit) return;
    if (this.#review) {
      this.#review.limit = Math.min(this.#review.limit, limit);
      return;
    }
    this.#review = { limit, cause, stale: staleOf(this.#staying) };
    this.#continueReview(this.#review);
  }

  #continueReview(review: Review): void {
    const { limit, cause, stale } = review;
    let excessBytes = weighSome(stale, bytesOf(this.#staying) - limit);
    if (excessBytes > 0 && stale.length > 0) {
      setImmediate(() => this.#continueReview(review));
      return;
    }

    while (excessBytes > 0) {
      const victims = selectVictims(this.#staying, { excessBytes, limit, cause });
      for (const victim of victims) this.#evict(victim);
      excessBytes = bytesOf(this.#staying) - limit;
    }
    this.#maxBytes = bytesOf(this.#shares);
    this.#review = undefined;
  }

  #evict(share: Share): void {
    const { bytes, isOpen, request } = share;
    share.error = this.#errorFor(bytes);
    if (!isOpen) return;

    this.#evicted.set(request.roomId, { bytes, until: performance.now() + REMEMBER_MS });
    request.onEvicted(share.error);
  }

  #errorFor(bytes: number): Error {
    const sizes = [bytes, this.#heapBytes, this.#application.bytes];
    const [roomMb, heapMb, otherMb] = sizes.map((each) => Math.ceil(each / 2 ** 20));
    const message = `The room needs about ${roomMb} MB of memory, which this process cannot spare from its heap of ${heapMb} MB, of which about ${otherMb} MB are used outside rooms. It stays saved, and its pages keep trying to open it. Raise --max-old-space-size, add an instance, or admit fewer rooms in authorize.`;
    return Object.assign(new Error(message), { code: OUT_OF_MEMORY });
  }

  /** The shares of the rooms that are not closing. */
  get #staying(): Share[] {
    return [...this.#shares].filter(({ error }) => !error);
  }

  /** What rooms hold, or are about to. */
  get #committedBytes(): number {
    return sum(this.#shares, (share) => share.bytes + share.expectedBytes);
  }

  get #peakLimit(): number {
    return MAX_PEAK_HEAP_SHARE * (this.#heapBytes - this.#application.bytes);
  }
}

const bytesOf = (shares: Iterable<Share>): number => sum(shares, ({ bytes }) => bytes);

/** The rooms that have changed since they were weighed, with the stalest last. */
function staleOf(shares: readonly Share[]): Share[] {
  const stale = shares.filter(({ unweighedBytes }) => unweighedBytes > 0);
  return stale.sort((a, b) => a.unweighedBytes - b.unweighedBytes);
}

/**
 * Takes rooms off the end of `stale` and weighs them, until the excess is gone or the task has done
 * its part. Weighing every room at once would block a full server for seconds (D52c).
 *
 * @returns The remaining excess.
 */
function weighSome(stale: Share[], excessBytes: number): number {
  let remainingBytes = excessBytes;
  let visitedBytes = 0;
  while (remainingBytes > 0 && visitedBytes < MAX_WEIGHED_BYTES) {
    const share = stale.pop();
    if (!share) break;

    const { bytes, error } = share;
    if (error || !share.refresh()) continue;
    remainingBytes -= bytes - share.bytes;
    visitedBytes += share.bytes;
  }
  return remainingBytes;
}

class Share implements MemoryShare {
  readonly request: MemoryRequest;
  readonly principal: string;
  error: Error | undefined;
  isOpen = false;
  isVacant = false;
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
    this.#budget.onArrival(this);
  }

  add(bytes: number): void {
    this.#addedBytes += bytes;
    this.#budget.onGrowth(this, bytes);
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
    // A review that is under way must not count it as freed again.
    this.isOpen = false;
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
    const { bytes, until } = this.#admitted;
    return bytes > 0 && performance.now() < until ? bytes : 0;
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
/** A little more, or noise in a full server's readings would close rooms that it has admitted. */
const MAX_COLLECTED_HEAP_SHARE = 0.55;
const MAX_PEAK_HEAP_SHARE = 0.75;
/** How much one task weighs, unless a single room is larger. It takes a few milliseconds. */
const MAX_WEIGHED_BYTES = 4 * 1024 * 1024;
/** An empty room's node. */
const ROOM_BYTES = 64 * 1024;
const MIN_UNWEIGHED_BYTES = 2 * 1024 * 1024;
const RUNNING_MS = 5000;
const REMEMBER_MS = 60_000;
