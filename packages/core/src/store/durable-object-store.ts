import { checkValue, withMethods } from '../base/validation.ts';
import { type Medium, storeOn } from './medium.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/** The part of a Cloudflare Durable Object's `ctx.storage` that the store uses. */
export interface DurableObjectStorage extends Entries {
  transaction<T>(work: (entries: Entries) => Promise<T>): Promise<T>;
  sync(): Promise<void>;
}

interface Entries {
  get(key: string): Promise<unknown>;
  put(key: string, value: unknown): Promise<void>;
}

/**
 * Creates a store for a voter that runs in a Cloudflare Durable Object. Records survive when the
 * object moves or restarts. As a third voter, it lets either of two devices lead while the other is
 * offline.
 *
 * @param storage - The object's `ctx.storage`.
 * @returns A store whose keys are prefixed with `doyen:`.
 * @throws TypeError if `storage` lacks a required method.
 * @example
 * const store = durableObjectStore(ctx.storage);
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
    // Cached reads resolve without yielding to the event loop, so a read loop would starve the
    // object.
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

/** Separates the store's records from the application's. */
const PREFIX = 'doyen:';
