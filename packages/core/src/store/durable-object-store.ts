import { checkValue, withMethods } from '../base/validation.ts';
import { withJournals } from './checked-journal.ts';
import { DurableObjectJournal } from './durable-object-journal.ts';
import type { DurableObjectStorage } from './durable-object-storage.ts';
import { type Medium, storeOn } from './medium.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/**
 * Creates a store for a voter that runs in a Cloudflare Durable Object. Records survive when the
 * object moves or restarts. As a third voter, it lets either of two devices lead while the other is
 * offline.
 *
 * @param storage - The object's `ctx.storage`.
 * @returns A store whose keys are prefixed with `doyen:`, or `doyen-journal:` for journals.
 * @throws TypeError if `storage` lacks a required method.
 * @example
 * const store = durableObjectStore(ctx.storage);
 */
export function durableObjectStore(storage: DurableObjectStorage): Required<Store> {
  checkValue(
    'storage',
    storage,
    withMethods('get', 'put', 'delete', 'transaction', 'sync'),
    'durableObjectStore()',
  );
  return withJournals(
    storeOn(new DurableObjectMedium(storage)),
    (key) => new DurableObjectJournal(storage, key),
  );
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
