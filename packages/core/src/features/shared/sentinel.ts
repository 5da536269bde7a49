/** An idle connection, which the browser closes when it clears the origin's storage. */
let sentinel: IDBOpenDBRequest | undefined;
const listeners = new Set<() => void>();

/** Calls `listener` the next time that site data is cleared. */
export function watchStorage(listener: () => void): void {
  listeners.add(listener);
  if (sentinel) return;
  try {
    const request = indexedDB.open('doyen-sentinel');
    sentinel = request;
    request.onsuccess = () => {
      request.result.onclose = () => {
        if (sentinel === request) for (const notify of listeners) notify();
      };
      // An open connection would block an application that deletes all of its databases.
      request.result.onversionchange = () => {
        request.result.close();
        forgetSentinel();
      };
    };
  } catch (error) {
    // Where storage is blocked, there is nothing to clear.
    if (!(error instanceof DOMException)) throw error;
  }
}

/** Ignores the current connection, so that the next `watchStorage()` opens a new one. */
export function forgetSentinel(): void {
  sentinel = undefined;
}
