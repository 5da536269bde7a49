import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { openDatabase, untilCommitted } from './indexed-db.ts';

/**
 * Opens a journal that all tabs and workers of an origin share. It has its own database, named
 * `prefix` followed by each line of `key` as a URL path segment.
 */
export function indexedDbJournal(
  key: string,
  prefix = 'doyen-journal',
  getFactory = (): IDBFactory => indexedDB,
): Journal {
  return new IndexedDbJournal(async () => {
    const name = [prefix, ...key.split('\n').map(encodeURIComponent)].join('/');
    const database = await openDatabase(getFactory(), name, (created) =>
      created.createObjectStore(ENTRIES, { autoIncrement: true }),
    );
    // Lets a deletion proceed. The handle's next operation then fails.
    database.onversionchange = () => database.close();
    return database;
  });
}

/**
 * Every transaction issues its requests and commits in one task. One that waited for a result first
 * would block the other tabs for as long as this tab hangs (R15). That can still happen while the
 * database is first created, and in WebKit, which needs the page's thread to finish a commit.
 */
class IndexedDbJournal implements Journal {
  readonly #open: () => Promise<IDBDatabase>;
  #database: Promise<IDBDatabase> | undefined;
  #cursor = 0;

  constructor(open: () => Promise<IDBDatabase>) {
    this.#open = open;
  }

  async read(): Promise<string[]> {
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

  close(): void {
    // A failure to open was already reported by the operation that caused it.
    this.#database?.then((database) => database.close()).catch(() => undefined);
  }

  get #unread(): IDBKeyRange {
    return IDBKeyRange.lowerBound(this.#cursor, true);
  }

  async #transact<const Requests extends readonly Pick<IDBRequest, 'error'>[]>(
    mode: IDBTransactionMode,
    issue: (store: IDBObjectStore) => Requests,
  ): Promise<Requests> {
    this.#database ??= this.#open();
    const transaction = (await this.#database).transaction(ENTRIES, mode, { durability: 'strict' });
    const requests = issue(transaction.objectStore(ENTRIES));
    transaction.commit();
    await untilCommitted(transaction);
    // A request can fail too late to abort a transaction that was committed explicitly.
    for (const { error } of requests) if (error) throw error;
    return requests;
  }
}

function entriesOf(rows: readonly unknown[]): string[] {
  let entries: string[] = [];
  for (const row of rows) {
    const { snapshot } = Object(row);
    if (typeof row === 'string') entries.push(row);
    else if (typeof snapshot === 'string') entries = [snapshot];
    else {
      const message = 'An IndexedDB journal entry is not a string; it was left untouched.';
      throw new DoyenError('storage-corrupt', message);
    }
  }
  return entries;
}

const ENTRIES = 'entries';
