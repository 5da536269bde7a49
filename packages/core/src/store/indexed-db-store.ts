import { DoyenError } from '../base/error.ts';
import { checkOptions, type Rules, TEXT, withMethods } from '../base/validation.ts';
import { type Medium, storeOn } from './medium.ts';
import { isSameRecord } from './record.ts';
import type { Store } from './store.ts';

/** Options for {@link indexedDbStore}. */
export interface IndexedDbStoreOptions {
  /** The database name. Do not use the database for anything else. @defaultValue `'doyen-store'` */
  readonly name?: string;
  /** The IndexedDB implementation. @defaultValue `globalThis.indexedDB`, looked up lazily */
  readonly indexedDB?: IDBFactory;
}

/**
 * Creates a store in IndexedDB, shared by all tabs and workers of an origin. Writes use
 * `durability: 'strict'`, so they are on disk when they resolve. A private window keeps its records
 * only until it closes.
 *
 * Browsers may evict site data when the disk is nearly full or after weeks without a visit, which
 * makes the node a new voter. `navigator.storage.persist()` reduces that risk. Doyen does not call
 * it, because some browsers prompt the user.
 *
 * Reads and writes reject with DoyenError `unsupported` without IndexedDB or strict durability
 * (Firefox before 126). They reject with `storage-failed` if storage is blocked or full, with the
 * browser's error as `cause`. The next call tries again.
 *
 * @param options - The database name and IndexedDB implementation.
 * @returns The store. The database is not opened until it is used.
 * @throws TypeError if an option is unknown or invalid.
 * @example
 * const store = indexedDbStore({ name: 'orders-voter' });
 */
export function indexedDbStore(options: IndexedDbStoreOptions = {}): Store {
  checkOptions(RULES, options, 'indexedDbStore()');
  const { name = 'doyen-store', indexedDB } = options;
  return storeOn(new IndexedDbMedium(name, indexedDB));
}

/**
 * Opens the database for each operation, which costs a few milliseconds per term. A long-lived
 * connection could be lost while the page sleeps, block database deletion, or keep the page out of
 * the back/forward cache.
 */
class IndexedDbMedium implements Medium {
  readonly #name: string;
  readonly #given: IDBFactory | undefined;

  constructor(name: string, factory: IDBFactory | undefined) {
    this.#name = name;
    this.#given = factory;
  }

  read(key: string): Promise<unknown> {
    return this.#transact('readonly', (records, answer) => {
      const request = records.get(key);
      request.onsuccess = () => answer(request.result ?? null);
    });
  }

  replace(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean> {
    return this.#transact('readwrite', (records, answer) => {
      const request = records.get(key);
      // The comparison and the write are atomic because they share a transaction.
      request.onsuccess = () => {
        const stored: unknown = request.result ?? null;
        const isExpected = isSameRecord(stored, previous);
        if (isExpected) records.put(next, key);
        answer(isExpected);
      };
    });
  }

  async #transact<T>(mode: IDBTransactionMode, work: Work<T>): Promise<T> {
    const database = await this.#open();
    try {
      return await transact(database, mode, work);
    } finally {
      database.close();
    }
  }

  async #open(): Promise<IDBDatabase> {
    const factory = this.#given ?? globalThis.indexedDB;
    if (!factory) throw unsupported('IndexedDB');
    return new Promise((resolve, reject) => {
      const request = factory.open(this.#name, 1);
      // A deletion blocked by another page can stall `open()` indefinitely.
      const timer = setTimeout(() => {
        reject(timeoutError());
        request.onsuccess = () => request.result.close();
      }, USE_TIMEOUT_MS);
      request.onupgradeneeded = () => request.result.createObjectStore(RECORDS);
      request.onsuccess = () => {
        clearTimeout(timer);
        resolve(request.result);
      };
      request.onerror = () => {
        clearTimeout(timer);
        reject(request.error);
      };
    });
  }
}

/** Runs inside a transaction and passes its result to `answer`. */
type Work<T> = (records: IDBObjectStore, answer: (value: T) => void) => void;

/** Resolves with the result of `work` after the commit. */
function transact<T>(database: IDBDatabase, mode: IDBTransactionMode, work: Work<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const transaction = database.transaction(RECORDS, mode, { durability: 'strict' });
    if (transaction.durability !== 'strict') throw unsupported('strict durability');
    const timer = setTimeout(() => reject(timeoutError()), USE_TIMEOUT_MS);
    let answer: T;
    transaction.oncomplete = () => {
      clearTimeout(timer);
      resolve(answer);
    };
    transaction.onabort = () => {
      clearTimeout(timer);
      reject(transaction.error ?? new Error('the transaction was aborted'));
    };
    work(transaction.objectStore(RECORDS), (value) => {
      answer = value;
    });
  });
}

function unsupported(what: string): DoyenError {
  return new DoyenError(
    'unsupported',
    `indexedDbStore() requires ${what}, which this runtime lacks. Use another store.`,
  );
}

function timeoutError(): Error {
  return new Error(`IndexedDB did not answer within ${USE_TIMEOUT_MS} ms`);
}

const RULES: Rules<IndexedDbStoreOptions> = {
  name: TEXT,
  indexedDB: /* @__PURE__ */ withMethods('open'),
};
const RECORDS = 'records';
/** Even a busy disk responds in about a second, so treat anything this slow as hung. */
const USE_TIMEOUT_MS = 10_000;
