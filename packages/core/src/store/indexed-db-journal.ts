import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { checkFormat } from '../base/stored-format.ts';
import { requireIndexedDb } from '../platform/runtime.ts';
import { EvictionError } from './eviction-error.ts';
import {
  type AnyRequest,
  deleteDatabase,
  openDatabase,
  untilCommitted,
  untilSucceeded,
} from './indexed-db.ts';

// A Worker that imports `defineRoom()` loads these published types without the DOM's, so they must
// not name any of IndexedDB's.
export interface IndexedDbJournalOptions {
  readonly prefix?: string;
  /** @internal */
  readonly getFactory?: () => IDBFactory;
  /** A `relaxed` write survives a crash of the browser, but not necessarily a power failure. */
  readonly durability?: 'strict' | 'relaxed';
}

/**
 * Opens a journal that all tabs and workers of an origin share. It has its own database, named
 * `prefix` followed by each line of `key` as a URL path segment. The first write creates it.
 */
export function indexedDbJournal(key: string, options?: IndexedDbJournalOptions): Journal {
  return new IndexedDbJournal(key, {
    prefix: DEFAULT_PREFIX,
    getFactory: requireIndexedDb,
    durability: 'strict',
    ...options,
  });
}

/**
 * Every transaction issues its requests and commits in one task. One that waited for a result first
 * would block the other tabs for as long as this tab hangs (R15). That can still happen while the
 * database is first created, and in WebKit, which needs the page's thread to finish a commit.
 */
class IndexedDbJournal implements Journal {
  readonly #key: string;
  readonly #options: Required<IndexedDbJournalOptions>;
  #database: Promise<IDBDatabase> | undefined;
  /** The result of `#database`. A closing page may not get to run a microtask before it ends. */
  #opened: IDBDatabase | undefined;
  #cursor = 0;
  #isEvicted = false;

  constructor(key: string, options: Required<IndexedDbJournalOptions>) {
    this.#key = key;
    this.#options = options;
  }

  async read(): Promise<string[]> {
    if (!this.#database && !(await this.#openIfExists())) return [];
    const [rows, keys] = await this.#transact('readonly', (store) => [
      store.getAll(this.#unread),
      store.getAllKeys(this.#unread),
    ]);
    this.#cursor = Number(keys.result.at(-1) ?? this.#cursor);
    return entriesOf(rows.result);
  }

  async append(entry: string): Promise<string[]> {
    const [rows, key] = await this.#transact('readwrite', (store) => [
      store.getAll(this.#unread),
      store.add(entry),
    ]);
    this.#cursor = Number(key.result);
    return [...entriesOf(rows.result), entry];
  }

  /**
   * Readers skip everything before the last snapshot, so the first write is the atomic step and a
   * stale snapshot is harmless. Nothing is deleted until that write is known to have succeeded.
   */
  async compact(snapshot: string): Promise<void> {
    await this.#transact('readwrite', (store) => [store.put({ snapshot }, this.#cursor)]);
    const replaced = IDBKeyRange.upperBound(this.#cursor, true);
    await this.#transact('readwrite', (store) => [store.delete(replaced)]);
  }

  async delete(): Promise<void> {
    await deleteDatabase(this.#options.getFactory(), this.#name);
  }

  close(): void {
    this.#opened?.close();
    // A failure to open was already reported by the operation that caused it.
    this.#database?.then((database) => database.close()).catch(() => undefined);
  }

  get #name(): string {
    return [this.#options.prefix, ...this.#key.split('\n').map(encodeURIComponent)].join('/');
  }

  get #unread(): IDBKeyRange {
    return IDBKeyRange.lowerBound(this.#cursor, true);
  }

  /** Opening a database creates it, unless its first upgrade is aborted. */
  async #openIfExists(): Promise<boolean> {
    let exists = true;
    this.#database = this.#open((_created, upgrade) => {
      exists = false;
      upgrade?.abort();
    });
    await this.#database.catch((error: unknown) => {
      if (exists) throw error;
      this.#database = undefined;
    });
    return exists;
  }

  async #open(create: Parameters<typeof openDatabase>[2]): Promise<IDBDatabase> {
    const database = await openDatabase(this.#options.getFactory(), this.#name, create);
    // Lets a deletion proceed. The handle's next operation then fails.
    database.onversionchange = () => database.close();
    database.onclose = () => {
      this.#isEvicted = true;
    };
    return database;
  }

  async #transact<const Requests extends readonly AnyRequest[]>(
    mode: IDBTransactionMode,
    issue: (store: IDBObjectStore) => Requests,
  ): Promise<Requests> {
    this.#database ??= this.#open((created) =>
      created.createObjectStore(ENTRIES, { autoIncrement: true }),
    );
    const database = this.#opened ?? (await this.#database);
    this.#opened = database;
    if (this.#isEvicted) throw new EvictionError();

    const { durability } = this.#options;
    const transaction = database.transaction(ENTRIES, mode, { durability });
    const requests = issue(transaction.objectStore(ENTRIES));
    transaction.commit();

    try {
      await untilCommitted(transaction);
    } catch (error) {
      if (Object(error).name === 'QuotaExceededError') {
        // If the recount fails too, the refused write is still the error to report.
        await recountUsage(database).catch(() => undefined);
      }
      throw error;
    }

    for (const request of requests) await untilSucceeded(request);
    return requests;
  }
}

/**
 * Chromium can measure its usage in the middle of a write that it then refuses. It keeps that total
 * until the next commit, and so refuses every later write too. A deletion needs no room to commit.
 */
async function recountUsage(database: IDBDatabase): Promise<void> {
  const transaction = database.transaction(ENTRIES, 'readwrite');
  // Keys start at 1, so this deletes nothing.
  transaction.objectStore(ENTRIES).delete(0);
  transaction.commit();
  await untilCommitted(transaction);
}

function entriesOf(rows: readonly unknown[]): string[] {
  let entries: string[] = [];
  for (const row of rows) {
    checkFormat(row, 'An IndexedDB journal');
    const { snapshot } = Object(row);
    if (typeof row === 'string') {
      entries.push(row);
    } else if (typeof snapshot === 'string') {
      entries = [snapshot];
    } else {
      const message = 'An IndexedDB journal entry is not a string; it was left untouched.';
      throw new DoyenError('storage-corrupt', message);
    }
  }
  return entries;
}

export const DEFAULT_PREFIX = 'doyen-journal';
const ENTRIES = 'entries';
