import { requestDatabase } from '../platform/request-database.ts';

/**
 * Opens version 1 of a database, calling `create` if it is new. It can time out, because another
 * page can stall `open()` indefinitely, by blocking a deletion or by hanging during the creation.
 */
export function openDatabase(
  factory: IDBFactory,
  name: string,
  create: (database: IDBDatabase, upgrade: IDBTransaction | null) => void,
): Promise<IDBDatabase> {
  const request = requestDatabase(factory, name, 1);
  request.onupgradeneeded = () => create(request.result, request.transaction);
  const opened = new Promise<IDBDatabase>((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = (event) => {
      // Firefox would also report an aborted upgrade as an uncaught error.
      event.preventDefault();
      reject(request.error);
    };
  });
  return withTimeout(opened).catch((error: unknown) => {
    request.onsuccess = () => request.result.close();
    throw error;
  });
}

/** Deletes a database. After a timeout, as when a frozen page has it open, that may still happen. */
export function deleteDatabase(factory: IDBFactory, name: string): Promise<void> {
  const request = factory.deleteDatabase(name);
  return withTimeout(
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve();
      request.onerror = () => reject(request.error);
    }),
  );
}

/** Waits for a transaction to commit. After a timeout it may still do so. */
export function untilCommitted(transaction: IDBTransaction): Promise<void> {
  return withTimeout(
    new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve();
      transaction.onabort = () =>
        reject(transaction.error ?? new Error('the transaction was aborted'));
    }),
  );
}

/** Counts ticks, so that time during which this page was frozen or hung does not cause a timeout. */
function withTimeout<T>(promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    let waitedMs = 0;
    const timer = setInterval(() => {
      waitedMs += TICK_MS;
      if (waitedMs < USE_TIMEOUT_MS) return;
      clearInterval(timer);
      reject(new Error(`IndexedDB did not answer within ${USE_TIMEOUT_MS} ms`));
    }, TICK_MS);
    promise.finally(() => clearInterval(timer)).then(resolve, reject);
  });
}

/** Even a busy disk responds in about a second, so treat anything this slow as hung. */
const USE_TIMEOUT_MS = 10_000;
const TICK_MS = 2000;
