/**
 * Counts in IndexedDB, so that no two leaders of this browser get the same number, also after it was closed.
 * The clusters of one origin share the count. Gives one above `above` and above all that it gave before.
 */
export function countEpoch(above: number): Promise<number> {
  return new Promise((resolve, reject) => {
    // Browsers have had faults by which a request is never answered.
    setTimeout(() => reject(new Error('The IndexedDB request timed out.')), ANSWER_MS);
    const opening = indexedDB.open(STORE, VERSION);
    opening.onupgradeneeded = () => {
      opening.result.createObjectStore(STORE, { autoIncrement: true });
    };
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction(STORE, 'readwrite', { durability: 'strict' });
      const store = transaction.objectStore(STORE);
      // The database counts by itself: reading first would let a page that hangs hold up all others.
      store.clear();
      if (above > 0) store.put(0, above);
      const counting = store.add(0);
      transaction.oncomplete = () => resolve(Number(counting.result));
      transaction.onabort = () => reject(transaction.error);
      transaction.commit();
      // Closes once that is done: another page that wants to delete the database would have to wait.
      opening.result.close();
    };
  });
}

/** A disk that is busy answers within a second or two. */
const ANSWER_MS = 4000;
/** Name of the database, and of the object store in it. */
const STORE = 'doyen-epochs';
/** Not 1: other code that looks into a database of this name makes an empty one of version 1. */
const VERSION = 2;
