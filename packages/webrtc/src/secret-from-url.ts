import { checkSecret } from '@doyen/core/internal/network';
import { createSecret } from '@doyen/core/websocket';

/** The first result. The app may hold on to it or to its room, so only a reload replaces it. */
let pageSecret: string | undefined;
/** The paths that have shown `pageSecret`. An app's other routes keep their own fragments. */
const roomPaths = new Set<string>();
/** The secret that the address stood for at the last check, even if it was malformed. */
let lastSeen: string | undefined;
let isWatching = false;

/**
 * Reads the secret from a link that ends in `#room=SECRET`. If there is none, it creates one and
 * replaces the URL's fragment, so that the page's link is the invitation. Calling it again on the
 * same path returns the same secret. The first call also finds a link that a router has dropped.
 *
 * It is for a page with one room: the page reloads when its address changes to another invitation,
 * and gets its link back after an anchor or a change of the query. In an app with a router, use the
 * invitations guide's `RoomRoute` instead, which changes rooms without a reload.
 *
 * If a login returns its tokens in the fragment, let its client read them first. Error monitoring
 * and analytics upload the URL with its secret, unless you filter it out.
 *
 * @throws RangeError if the link was truncated or altered.
 * @throws TypeError outside a page, or if the fragment belongs to a hash router.
 * @example
 * const secret = secretFromUrl();
 * const room = await joinRoom({ ...cinema, cluster: 'cinema', secret, signaling });
 */
export function secretFromUrl(): string {
  if (typeof history === 'undefined') {
    throw new TypeError(
      'secretFromUrl() needs a page. In a worker or on a server, pass the secret in. With server rendering, call it inside the function that joins the room.',
    );
  }
  if (!linkedSecret() && isHashRoute()) {
    throw new TypeError(
      `secretFromUrl() would overwrite a hash router's address. Use RoomRoute instead: see "With a router" in the invitations guide.`,
    );
  }

  // Only the first call looks back, so that an app can still drop a bad link and start afresh.
  const invitation = isWatching ? undefined : loadedSecret();
  // Listen before the check, or pasting the full link over a truncated one would do nothing.
  if (!isWatching) watchAddress();
  const secret = currentSecret() ?? invitation ?? createSecret();
  checkSecret(secret, 'secretFromUrl()');

  pageSecret ??= secret;
  show(secret);
  followAddress();
  return secret;
}

function watchAddress(): void {
  isWatching = true;
  lastSeen = linkedSecret();
  addEventListener('hashchange', followAddress);

  // A router changes the address without a `hashchange` event. Where the Navigation API is missing,
  // this global can be an element whose id is "navigation".
  const { navigation } = globalThis as { navigation?: EventTarget & { currentEntry?: unknown } };
  if (navigation?.currentEntry) {
    // Restoring the link in the same task would keep the browser from scrolling to an anchor.
    navigation.addEventListener('currententrychange', () => setTimeout(followAddress));
    return;
  }

  // In an app's tests with jsdom, this is Node's timer, which outlives the page.
  const timer = setInterval(() => {
    if (typeof location === 'undefined') clearInterval(timer);
    else followAddress();
  }, POLL_MS);
  (timer as { unref?(): void }).unref?.();
}

/** Makes the address and the page's room agree, by restoring the link or by reloading. */
function followAddress(): void {
  const secret = currentSecret();
  const hasChanged = secret !== lastSeen;
  lastSeen = secret;
  if (!secret) return;

  if (secret === pageSecret) {
    roomPaths.add(location.pathname);
    show(secret);
  } else if (hasChanged) {
    // Reloading at every check would restart a slow load, and loop on a truncated link.
    location.reload();
  }
}

/** Returns the link's secret, or this path's if an anchor or a router has removed it. */
function currentSecret(): string | undefined {
  return linkedSecret() ?? (roomPaths.has(location.pathname) ? pageSecret : undefined);
}

function linkedSecret({ hash }: { hash: string } = location): string | undefined {
  return new URLSearchParams(hash.slice(1)).get('room') || undefined;
}

/** The secret with which the page was loaded, even if a router has redirected since. */
function loadedSecret(): string | undefined {
  // jsdom lacks this method.
  const [entry] = performance.getEntriesByType?.('navigation') ?? [];
  return entry && linkedSecret(new URL(entry.name, location.href));
}

function isHashRoute(): boolean {
  return /^#!?\//.test(location.hash);
}

/** Replaces the whole fragment, because a login's tokens must not end up in the invitation. */
function show(secret: string): void {
  if (linkedSecret() || isHashRoute()) return;

  // A relative URL would resolve against <base>.
  const url = new URL(`#room=${secret}`, location.href);

  // Routers keep their position in the state. Vue Router also resets an entry's URL to
  // `state.current` as it leaves, so Back would lose the room after a reload.
  let { state } = history;
  if (typeof state?.current === 'string' && 'forward' in state) {
    state = { ...state, current: state.current.split('#')[0] + url.hash };
  }

  history.replaceState(state, '', url);
}

const POLL_MS = 200;
