import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';

/**
 * Opens a journal that all tabs and workers of an origin share.
 *
 * Every transaction issues its requests and commits in one task. One that waited for a result first
 * would block the other tabs for as long as this tab hangs (R15).
 */
export function indexedDbJournal(key: string): Journal {
  let cursor = 0;
  const opened = new Promise<IDBDatabase>((resolve, reject) => {
    const request = indexedDB.open(`doyen-journal/${key}`, 1);
    request.onupgradeneeded = () =>
      request.result.createObjectStore(ENTRIES, { autoIncrement: true });
    request.onsuccess = () => {
      request.result.onversionchange = () => request.result.close();
      resolve(request.result);
    };
    request.onerror = () => reject(request.error);
  });
  const transact = async <T>(issue: (store: IDBObjectStore) => T): Promise<T> => {
    try {
      const transaction = (await opened).transaction(ENTRIES, 'readwrite', {
        durability: 'strict',
      });
      const requests = issue(transaction.objectStore(ENTRIES));
      transaction.commit();
      return await new Promise((resolve, reject) => {
        transaction.oncomplete = () => resolve(requests);
        transaction.onabort = () => reject(transaction.error);
      });
    } catch (cause) {
      throw new DoyenError('storage-failed', `IndexedDB failed: ${String(cause)}`, { cause });
    }
  };
  const appendAndRead = async (entry?: string): Promise<string[]> => {
    const { keys, entries } = await transact((store) => {
      if (entry !== undefined) store.add(entry);
      const unread = IDBKeyRange.lowerBound(cursor, true);
      return { keys: store.getAllKeys(unread), entries: store.getAll(unread) };
    });
    cursor = Number(keys.result.at(-1) ?? cursor);
    return entries.result;
  };
  return {
    read: () => appendAndRead(),
    append: appendAndRead,
    compact: (snapshot) =>
      transact((store) => {
        store.delete(IDBKeyRange.upperBound(cursor));
        store.put(snapshot, cursor);
      }),
    close: () =>
      void opened.then(
        (database) => database.close(),
        () => undefined,
      ),
  };
}

const ENTRIES = 'entries';
