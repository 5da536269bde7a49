import { type Medium, storeOn } from './medium.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/**
 * A store that lasts as long as this object: for tests and simulations, and for voters that need not keep their
 * vote across a restart. A node that restarts with a new store is a new voter, so it cannot vote twice.
 */
export function memoryStore(): Store {
  return storeOn(new MemoryMedium());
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

/** One a cluster and node: far more than one process has, and 64 MiB at worst. */
const MAX_RECORDS = 1024;
