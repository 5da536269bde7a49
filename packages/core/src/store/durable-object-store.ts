import { checkValue, withMethods } from '../base/validation.ts';
import { type Medium, storeOn } from './medium.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/** The store calls these methods of `ctx.storage`, which Cloudflare gives to a Durable Object. */
export interface DurableObjectStorage extends Entries {
  transaction<T>(work: (entries: Entries) => Promise<T>): Promise<T>;
  sync(): Promise<void>;
}

interface Entries {
  get(key: string): Promise<unknown>;
  put(key: string, value: unknown): Promise<void>;
}

/**
 * Keeps the records of a voter that is a Durable Object of Cloudflare, also when the platform moves or
 * restarts the object. With its vote one of two devices can lead while the other is away.
 *
 * @throws TypeError when `storage` is not that of an object.
 */
export function durableObjectStore(storage: DurableObjectStorage): Store {
  checkValue(
    'storage',
    storage,
    withMethods('get', 'put', 'transaction', 'sync'),
    'durableObjectStore()',
  );
  return storeOn(new DurableObjectMedium(storage));
}

class DurableObjectMedium implements Medium {
  readonly #storage: DurableObjectStorage;

  constructor(storage: DurableObjectStorage) {
    this.#storage = storage;
  }

  async read(key: string): Promise<unknown> {
    // The platform answers from its cache within this turn: a voter that reads in a loop would let
    // nothing else in its object run.
    await new Promise((resolve) => setTimeout(resolve, 0));
    return (await this.#storage.get(PREFIX + key)) ?? null;
  }

  async replace(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean> {
    const isReplaced = await this.#storage.transaction(async (entries) => {
      const stored = (await entries.get(PREFIX + key)) ?? null;
      const isExpected = isSameRecord(stored, previous);
      if (isExpected) await entries.put(PREFIX + key, next);
      return isExpected;
    });
    await this.#storage.sync();
    return isReplaced;
  }
}

/** Tells the store's records from those that the application keeps in the same storage. */
const PREFIX = 'doyen:';
