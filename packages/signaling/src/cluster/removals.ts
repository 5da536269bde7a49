import type { Selector } from '../hub/selector.ts';

interface PendingRemoval {
  readonly who: Selector;
  readonly confirmedBy: Set<string>;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  heartbeats: number;
}

interface RemovalsOwner {
  /** The ids of all instances that may hold members, including this one. */
  instances(): string[];
  /** Why that list may be incomplete, if it may. */
  problem(): string | undefined;
  send(to: string, request: number, who: Selector): void;
}

/** Repeats each removal until every instance has acknowledged it, or it times out (S28). */
export class Removals {
  readonly #owner: RemovalsOwner;
  readonly #pending = new Map<number, PendingRemoval>();
  #lastRequest = 0;
  #isClosed = false;

  constructor(owner: RemovalsOwner) {
    this.#owner = owner;
  }

  request(who: Selector): Promise<void> {
    if (this.#isClosed) return Promise.reject(new Error(CLOSED));

    return new Promise((resolve, reject) => {
      this.#lastRequest += 1;
      this.#pending.set(this.#lastRequest, {
        who,
        confirmedBy: new Set(),
        resolve,
        reject,
        heartbeats: 0,
      });
      this.#owner.send('all', this.#lastRequest, who);
    });
  }

  confirm(request: number, instance: string): void {
    const removal = this.#pending.get(request);
    if (removal === undefined) return;
    removal.confirmedBy.add(instance);
    this.#settle(request, removal);
  }

  heartbeat(): void {
    for (const [request, removal] of this.#pending) {
      removal.heartbeats += 1;
      if (this.#settle(request, removal)) continue;
      for (const instance of this.#unconfirmed(removal)) {
        this.#owner.send(instance, request, removal.who);
      }
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { reject } of this.#pending.values()) reject(new Error(CLOSED));
    this.#pending.clear();
  }

  #unconfirmed({ confirmedBy }: PendingRemoval): string[] {
    return this.#owner.instances().filter((instance) => !confirmedBy.has(instance));
  }

  /** Settles the removal if its outcome is known, and returns whether it did. */
  #settle(request: number, removal: PendingRemoval): boolean {
    const { length } = this.#unconfirmed(removal);
    const problem = this.#owner.problem();
    if (length === 0 && problem === undefined) {
      removal.resolve();
    } else if (removal.heartbeats > MAX_REMOVAL_HEARTBEATS) {
      const reason = problem ?? `${length} of the instances did not confirm it`;
      removal.reject(
        new Error(
          `remove() timed out after ${MAX_REMOVAL_HEARTBEATS} s: ${reason}. The member may still be connected, so call remove() again.`,
        ),
      );
    } else {
      return false;
    }

    this.#pending.delete(request);
    return true;
  }
}

const MAX_REMOVAL_HEARTBEATS = 5;
const CLOSED = 'remove() failed: this server has closed. Call remove() on another instance.';
