import { SENTINEL } from '../sentinel.ts';

export interface DatabaseOwner {
  /** Called before each use of IndexedDB. */
  onUse(): void;
  /** Returns a promise unless it is certain that no successor has started. */
  confirm(): Promise<void> | undefined;
}

/**
 * Reports this worker's use of IndexedDB, and lets a transaction commit only while the worker is
 * known to have no successor (H9b). Nothing commits once `signal` has aborted.
 */
export function guardIndexedDb(signal: AbortSignal, owner: DatabaseOwner): void {
  if (!globalThis.IDBFactory) return;
  const { open, deleteDatabase } = IDBFactory.prototype;
  const { transaction } = IDBDatabase.prototype;

  IDBFactory.prototype.open = function (...args) {
    if (args[0] !== SENTINEL) owner.onUse();
    return open.apply(this, args);
  };

  IDBFactory.prototype.deleteDatabase = function (name) {
    signal.throwIfAborted();
    owner.onUse();
    return deleteDatabase.call(this, name);
  };

  // The connection may be older than this guard.
  IDBDatabase.prototype.transaction = function (...args) {
    owner.onUse();
    const started = transaction.apply(this, args);
    if (started.mode === 'readonly') return started;

    signal.throwIfAborted();
    const confirmed = owner.confirm();
    if (confirmed) holdOpen(started, confirmed, signal);
    return started;
  };
}

/**
 * A transaction commits as soon as it runs out of requests, so this keeps one pending. A successor
 * that starts in the meantime is safe, because IndexedDB runs its transactions after this one.
 */
function holdOpen(transaction: IDBTransaction, until: Promise<void>, signal: AbortSignal): void {
  const store = transaction.objectStore(transaction.objectStoreNames[0] as string);
  let isHeld = true;
  void until.then(() => (isHeld = false));

  const poll = (): void => {
    if (signal.aborted) {
      transaction.abort();
      return;
    }
    if (!isHeld) return;

    const request = store.count(0);
    request.onsuccess = poll;
    // This request fails only if the transaction has, which the application learns from its own.
    request.onerror = (event) => {
      event.preventDefault();
      event.stopPropagation();
    };
  };

  // An explicit commit could not be aborted.
  transaction.commit = () => undefined;
  poll();
}
