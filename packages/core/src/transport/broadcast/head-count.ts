import { withResolvers } from '../../base/promise.ts';
import type { Locks } from '../../platform/locks.ts';

/**
 * Counts a cluster's nodes in all threads of a Node process, even those that are blocked (B1g).
 *
 * Node cannot list the locks of other threads, but it does refuse a lock that one of them holds.
 * So each node holds a numbered lock, and the others try every number.
 */
export class HeadCount {
  readonly #locks: Locks;
  readonly #names: string[];
  readonly #closed = withResolvers<void>();

  /** @param root - Identifies the cluster. */
  constructor(locks: Locks, root: string) {
    this.#locks = locks;
    this.#names = Array.from({ length: MAX_NODES }, (_, number) => `count/${root}/${number}`);
    void this.#holdFirstFree();
  }

  close(): void {
    this.#closed.resolve();
  }

  /** Returns the number of nodes besides this one. */
  async countOthers(): Promise<number> {
    // With exclusive requests, two nodes that count at the same time would count each other's.
    const isHeld = (name: string) =>
      this.#locks.request(name, { mode: 'shared', ifAvailable: true }, (lock) => !lock);
    const results = await Promise.all(this.#names.map(isHeld));
    return results.filter(Boolean).length - 1;
  }

  async #holdFirstFree(): Promise<void> {
    const hold = (lock: Lock | null) => lock && this.#closed.promise.then(() => true);
    for (const name of this.#names) {
      if (await this.#locks.request(name, { ifAvailable: true }, hold)) return;
    }
  }
}

/** Further nodes still link, but discovery does not wait for them. */
const MAX_NODES = 64;
