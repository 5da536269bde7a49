import { DoyenError } from '../base/error.ts';
import { randomKey } from '../platform/random-key.ts';

/**
 * A random text that all tabs, frames and workers of this browser get, now and after restarts, over
 * plain http too: for the name of a cluster that must not be the same in every browser, or in the
 * `meta` of nodes, to tell which of them share a device.
 *
 * It belongs to one profile and one origin, and a frame within another site may have its own. It is
 * no identity: several people may use one browser, and it is new once the site's data is cleared.
 * A private window has a key until it closes.
 *
 * @throws DoyenError `unsupported` where nothing can be kept (no IndexedDB, as in Node, or storage
 * refused); no key was made, and the next call tries again.
 */
export function browserKey(): Promise<string> {
  return new Promise((resolve, reject) => {
    const refuse = (cause: unknown) =>
      reject(
        new DoyenError(
          'unsupported',
          'browserKey() requires IndexedDB, which is missing or blocked.',
          { cause },
        ),
      );
    try {
      // Not version 1: other code that looks into a database of this name makes an empty one of that.
      const request = indexedDB.open('doyen-browser-key', 2);
      // The browser lets only one page create the database: later pages find the name that it has drawn.
      request.onupgradeneeded = () => request.result.createObjectStore(randomKey());
      request.onsuccess = () => {
        resolve(String(request.result.objectStoreNames[0]));
        request.result.close();
      };
      request.onerror = () => refuse(request.error);
    } catch (error) {
      refuse(error);
    }
  });
}
