import { withResolvers } from '../base/promise.ts';
import { setDeadline } from '../base/within.ts';
import { SYSTEM_CLOCK } from './system-clock.ts';

/** The subset of the Web Locks API that Doyen uses. */
export type Locks = Pick<LockManager, 'request' | 'query'>;

/** The names of a cluster's liveness locks, one per seat. */
export class LockNames {
  readonly #prefix: string;

  /** @param root - The prefix of all of the cluster's lock names. */
  constructor(root: string) {
    this.#prefix = `${root}/alive/`;
  }

  of(seat: string): string {
    return this.#prefix + seat;
  }

  /** The seats whose locks are held now. */
  async holders(locks: Locks): Promise<string[]> {
    const { held = [] } = await locks.query();
    const names = held.flatMap(({ name = '' }) => (name.startsWith(this.#prefix) ? [name] : []));
    return names.map((name) => name.slice(this.#prefix.length));
  }
}

export interface LockListener {
  /** The lock is held until the returned promise settles. */
  onGranted(): Promise<void>;
  /** The request was refused or aborted, the lock was stolen, or `onGranted()` failed. */
  onRejected?(error: Error): void;
}

/**
 * Like `locks.request()`, but repeats a request whose grant was lost (B7f).
 *
 * If Chromium grants a lock to a page that is in `print()`, it cannot run the callback. It releases
 * the lock and rejects with a plain `Error`, whereas a refusal or an abort is a `DOMException`.
 */
export function requestLock(
  locks: Locks,
  name: string,
  options: LockOptions,
  listener: LockListener,
  attemptsLeft = MAX_REQUEST_ATTEMPTS,
): void {
  let isGranted = false;
  const request = locks.request(name, options, () => {
    isGranted = true;
    return listener.onGranted();
  });

  // Returning a derived promise would report a steal one microtask later. In WebKit, a tab would
  // then start to lead before it learns that it has lost its place in line.
  request.catch((error: Error) => {
    const isLost = !isGranted && Object(error).name === 'Error';
    // The reason for a steal may no longer hold, and repeating it would depose a healthy leader.
    if (!isLost || options.steal || attemptsLeft === 1) listener.onRejected?.(error);
    else requestLock(locks, name, options, listener, attemptsLeft - 1);
  });
}

/**
 * Acquires a lock and returns a function that releases it. Calls `lost` if the lock is stolen.
 * Rejects if it is not granted within `waitMs`.
 */
export async function hold(
  locks: Locks,
  name: string,
  lost: () => void,
  waitMs = GRANT_MS,
): Promise<() => void> {
  const { promise: granted, resolve: grant, reject: refuse } = withResolvers<() => void>();

  const patience = new AbortController();
  const cancelDeadline = setDeadline(() => patience.abort(), waitMs, SYSTEM_CLOCK);

  const { promise: released, resolve: release } = withResolvers<void>();
  let isHeld = false;
  const onGranted = (): Promise<void> => {
    isHeld = true;
    grant(release);
    return released;
  };
  const onRejected = (error: Error): void => (isHeld ? lost() : refuse(error));
  requestLock(locks, name, { signal: patience.signal }, { onGranted, onRejected });

  try {
    return await granted;
  } finally {
    cancelDeadline();
  }
}

/** Calls `free` when a lock's holder releases it or dies, unless `signal` aborts. */
export function whenFree(locks: Locks, name: string, signal: AbortSignal, free: () => void): void {
  const onGranted = async (): Promise<void> => {
    try {
      free();
    } catch (error) {
      // Left to reject the request, it would be dropped below like an abort.
      queueMicrotask(() => {
        throw error;
      });
    }
  };

  // Aborting rejects the request. The browser refuses one only if it refuses this page's own lock
  // too, which is reported.
  requestLock(locks, name, { mode: 'shared', signal }, { onGranted });
}

/** These locks are uncontended, so they are normally granted within milliseconds. */
const GRANT_MS = 1_000;
/** A page may print several documents in a row. */
const MAX_REQUEST_ATTEMPTS = 10;
