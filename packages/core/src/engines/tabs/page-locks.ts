import type { Locks } from '../../platform/locks.ts';

/**
 * Returns the same locks, with one `query()` at a time for all of the page's nodes (B7g).
 *
 * A query lists every lock of the origin, and each node makes one when it joins and after a pause.
 * With many nodes, those queries would pause the page, and so cause more of them.
 */
export function pageLocks(locks: Locks): Locks {
  const shared = pages.get(locks) ?? {
    request: ((...args: Parameters<Locks['request']>) =>
      locks.request(...args)) as Locks['request'],
    query: shareQueries(locks),
  };
  pages.set(locks, shared);
  return shared;
}

function shareQueries(locks: Locks): Locks['query'] {
  /** Resolves once the query that is under way has ended. */
  let running: Promise<void> | undefined;
  /** The query that follows it. The running one may be older than what a new caller has seen. */
  let next: Promise<LockManagerSnapshot> | undefined;

  const start = (): Promise<LockManagerSnapshot> => {
    next = undefined;
    const query = locks.query();

    const ended = new Promise<void>((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        if (running === ended && !next) running = undefined;
        resolve();
      };
      // A query that never answers must not hold up all later ones.
      const timer = setTimeout(end, MAX_WAIT_MS);
      query.then(end, end);
    });
    running = ended;
    return query;
  };

  return () => {
    if (!running) return start();
    next ??= running.then(start);
    return next;
  };
}

const pages = new WeakMap<Locks, Locks>();
const MAX_WAIT_MS = 1000;
