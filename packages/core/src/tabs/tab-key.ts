import { DoyenError } from '../base/error.ts';
import { hold, type Locks } from '../platform/locks.ts';
import { watchPage } from '../platform/page-lifecycle.ts';
import { randomKey } from '../platform/random-key.ts';

/**
 * A key of this tab that survives a reload, for use as the `id` or in the `meta` of its node. It is
 * kept in `sessionStorage` and claimed by a Web Lock, so that a duplicated tab, which gets a copy of
 * that storage, gets a key of its own, as a frame does. The same name gives the same key as long as the page lives.
 *
 * @param name tells apart several keys of one tab.
 * @throws DoyenError `unsupported` where there are no Web Locks or no session storage (insecure
 * contexts, workers, Node): there a copy could not be told from the original.
 */
export function tabKey(name = 'doyen'): Promise<string> {
  const known = keys.get(name);
  if (known) return known;
  const key = claimKey(name);
  keys.set(name, key);
  // After a failure the next call tries again.
  key.catch(() => keys.delete(name));
  return key;
}

async function claimKey(name: string): Promise<string> {
  const { storage, locks } = platform();
  // A frame has the session storage of its tab, and is a member of its own.
  const entry = `${name}/${globalThis.frameElement ? 'frame-key' : 'tab-key'}`;
  const stored = storage.getItem(entry);
  if (stored !== null && KEY.test(stored) && (await claim(locks, `${entry}/${stored}`, RELOAD_MS)))
    return stored;
  const key = randomKey();
  // Claimed before it is stored: else a tab with a copy of the storage could claim the key first.
  if (!(await claim(locks, `${entry}/${key}`, GRANT_MS)))
    throw unsupported('no Web Lock was granted');
  storage.setItem(entry, key);
  return key;
}

/**
 * Holds a lock until the page goes, and again when the page is back. False when the browser has not granted it
 * within `waitMs`, as another page holds it.
 */
async function claim(locks: Locks, lock: string, waitMs: number): Promise<boolean> {
  const take = () => hold(locks, lock, () => undefined, waitMs).catch(() => null);
  let release = await take();
  if (!release) return false;
  watchPage({
    hide: () => release?.(),
    show: async () => {
      release = await take();
    },
  });
  return true;
}

function platform(): { readonly storage: Storage; readonly locks: Locks } {
  const locks = globalThis.navigator?.locks;
  if (!locks) throw unsupported('Web Locks are unavailable. Serve the page over HTTPS');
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

/** A page that reloads lets go of its key before the next one asks; a busy browser is slower. */
const RELOAD_MS = 250;

/** No other page asks for the lock of a new key, so only a browser that is very busy takes long to grant it. */
const GRANT_MS = 10_000;
