import { DoyenError } from '../packages/core/src/base/error.ts';
import { isSameRecord } from '../packages/core/src/store/record.ts';
import type { Store } from '../packages/core/src/store/store.ts';

/** A store for one record, with the failures that `SimStore` does not model. */
export class FlakyStore implements Store {
  /** What a read returns. */
  cached: Uint8Array | null = null;
  /** What survives a power failure. */
  durable: Uint8Array | null = null;
  /**
   * `unsynced`: a write rejects and is readable, but not durable, as after a failed `fsync`.
   * `late`: a write waits for `land()`, while later operations overtake it.
   */
  failure: 'unsynced' | 'late' | null = null;
  readonly #later: (callback: () => void) => void;
  readonly #held: (() => void)[] = [];

  /** `later` supplies the latency of a write. */
  constructor(later: (callback: () => void) => void = (callback) => callback()) {
    this.#later = later;
  }

  get lateCount(): number {
    return this.#held.length;
  }

  async read(): Promise<Uint8Array | null> {
    return this.cached;
  }

  async write(_key: string, next: Uint8Array, previous: Uint8Array | null): Promise<void> {
    const { failure } = this;
    await new Promise<void>((go) => (failure === 'late' ? this.#held.push(go) : this.#later(go)));
    if (!isSameRecord(this.cached, previous))
      throw new DoyenError('storage-conflict', 'another writer changed the record');
    this.cached = next;
    if (failure === 'unsynced') throw new Error('EIO');
    this.durable = next;
  }

  /** Lets the `late` writes proceed. */
  land(): void {
    for (const go of this.#held.splice(0)) go();
  }

  losePower(): void {
    this.cached = this.durable;
  }
}
