import { withJournals } from './checked-journal.ts';
import { type Medium, storeOn } from './medium.ts';
import { MemoryJournals } from './memory-journal.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/**
 * Creates an in-memory store, for tests and for voters that need not survive a restart. A node that
 * restarts with an empty store is a new voter, so it cannot vote twice.
 *
 * @returns An empty store.
 * @example
 * const store = memoryStore();
 */
export function memoryStore(): Required<Store> {
  const journals = new MemoryJournals();
  return withJournals(storeOn(new MemoryMedium()), (key) => journals.open(key));
}

class MemoryMedium implements Medium {
  readonly #records = new Map<string, Uint8Array>();

  async read(key: string): Promise<Uint8Array | null> {
    return this.#records.get(key) ?? null;
  }

  async replace(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean> {
    const stored = this.#records.get(key) ?? null;
    if (!isSameRecord(stored, previous)) return false;
    if (stored === null && this.#records.size >= MAX_RECORDS) {
      throw new Error(`a memory store holds ${MAX_RECORDS} records at most`);
    }
    this.#records.set(key, next);
    return true;
  }
}

/** Caps memory at 64 MiB. A process needs only one record per cluster and node. */
const MAX_RECORDS = 1024;
