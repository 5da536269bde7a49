import { DoyenError } from '../../base/error.ts';
import { checkTextFormat } from '../../base/stored-format.ts';
import { hold, type Locks } from '../../platform/locks.ts';
import { afterPrerendering, watchPage } from '../../platform/page-lifecycle.ts';
import { randomKey } from '../../platform/random-key.ts';
import { webLocks } from '../../platform/runtime.ts';

/**
 * Returns a key for this tab that survives reloads, for use as a node's `id` or in its `meta`.
 *
 * The key is stored in `sessionStorage` and reserved with a Web Lock, so a duplicated tab or a
 * frame gets its own. A page in the back/forward cache cannot hold the lock. If a duplicate takes
 * the key meanwhile, the page gets a new one when it returns, and a node that it joined with the
 * old one fails with `duplicate-id`.
 *
 * @param name - Distinguishes multiple keys in one tab.
 * @returns The key, which is otherwise stable for a given `name`.
 * @throws {@link DoyenError} `unsupported` without Web Locks or `sessionStorage`, as in insecure
 * contexts, workers and Node.js, or `outdated-version` if a newer release stored the key.
 * @example
 * const node = await join({ cluster: 'my-app', id: await tabKey() });
 */
export function tabKey(name = 'doyen'): Promise<string> {
  const known = keys.get(name);
  if (known) return known;
  const key = acquireKey(name);
  keys.set(name, key);
  // After a failure the next call tries again.
  key.catch(() => keys.delete(name));
  return key;
}

async function acquireKey(name: string): Promise<string> {
  const { storage, locks } = platform();
  // A prerendered page is granted no locks, so the request would time out.
  await afterPrerendering();

  // A frame shares its tab's session storage, but is a separate member.
  const entry = `${name}/${globalThis.frameElement ? 'frame-key' : 'tab-key'}`;
  const stored = storage.getItem(entry);
  checkTextFormat(stored ?? '', `tabKey(): the entry ${entry}`);
  if (stored !== null && KEY.test(stored)) {
    const lock = `${entry}/${stored}`;
    // A page that is busy loading can miss the short deadline even for a free lock. It would then
    // take itself for a duplicate, and lose its key.
    const waitMs = (await isHeld(locks, lock)) ? RELOAD_MS : GRANT_MS;
    if (await tryLock(name, locks, lock, waitMs)) return stored;
  }

  const key = randomKey();
  // Lock the key before storing it, or a duplicated tab could lock it first.
  if (!(await tryLock(name, locks, `${entry}/${key}`, GRANT_MS))) {
    throw unsupported('no Web Lock was granted');
  }
  storage.setItem(entry, key);
  return key;
}

/** Holds a lock until `pagehide`. Returns `false` if it is not granted within `waitMs`. */
async function tryLock(name: string, locks: Locks, lock: string, waitMs: number): Promise<boolean> {
  // It rejects if a duplicated tab holds the lock. The caller then picks another key or throws.
  const release = await hold(locks, lock, () => undefined, waitMs).catch(() => null);
  if (!release) return false;

  const watching = new AbortController();
  const hide = (): void => {
    release();
    // Not left until `pageshow`, where an earlier listener would still get the unprotected key.
    keys.delete(name);
  };
  const show = (): void => {
    watching.abort();
    // If this fails, the application's next call tries again and reports it.
    tabKey(name).catch(() => undefined);
  };

  watchPage({ hide, show }, watching.signal);
  return true;
}

async function isHeld(locks: Locks, lock: string): Promise<boolean> {
  // Where locks are blocked, `tryLock()` fails as well, and its caller reports that.
  const snapshot = await locks.query().catch(() => undefined);
  return snapshot?.held?.some(({ name }) => name === lock) === true;
}

function platform(): { readonly storage: Storage; readonly locks: Locks } {
  const locks = webLocks();
  if (!locks) {
    throw unsupported('Web Locks are unavailable, as over plain HTTP or in Lockdown Mode');
  }

  try {
    if (globalThis.sessionStorage) return { storage: sessionStorage, locks };
  } catch (error) {
    throw unsupported(`sessionStorage is blocked (${String(error)})`);
  }
  throw unsupported('sessionStorage is unavailable. Call it from a page');
}

function unsupported(why: string): DoyenError {
  return new DoyenError('unsupported', `tabKey(): ${why}.`);
}

const keys = new Map<string, Promise<string>>();

const KEY = /^[0-9a-z]{21}$/;

/** How long a busy browser may take to release the previous page's lock after a reload. */
const RELOAD_MS = 250;

/** Only an overloaded browser is slow to grant an uncontended lock. */
const GRANT_MS = 10_000;
