import { withResolvers } from '../base/promise.ts';

/** The part of the Web Locks API that is used. */
export type Locks = Pick<LockManager, 'request' | 'query'>;

/**
 * Names of the locks that the nodes of a cluster hold while they live; each contains the seat of its node.
 */
export class LockNames {
  readonly #prefix: string;

  /** `root`: what all names of the cluster in this browser begin with. */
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

/**
 * Takes a lock, and gives a function that releases it. Calls `lost` when another page takes the lock away.
 * Rejects when the browser does not grant the lock within `waitMs`.
 */
export async function hold(
  locks: Locks,
  name: string,
  lost: () => void,
  waitMs = GRANT_MS,
): Promise<() => void> {
  const { promise: granted, resolve: grant, reject: refuse } = withResolvers<() => void>();
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), waitMs);
  const { promise: released, resolve: release } = withResolvers<void>();
  let isHeld = false;
  const holding = locks.request(name, { signal: patience.signal }, () => {
    isHeld = true;
    grant(release);
    return released;
  });
  holding.catch((error: unknown) => (isHeld ? lost() : refuse(error)));
  try {
    return await granted;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Calls back once the holder of a lock has released it or died, unless `signal` aborts. When the browser
 * refuses the request it never calls back, and only silence shows a death, as without locks.
 */
export function whenFree(locks: Locks, name: string, signal: AbortSignal, free: () => void): void {
  const options = { mode: 'shared', signal } as const;
  locks.request(name, options, async () => free()).catch(() => undefined);
}

/**
 * No other page asks for these locks, so the browser grants them in milliseconds unless something is broken.
 */
const GRANT_MS = 1_000;
