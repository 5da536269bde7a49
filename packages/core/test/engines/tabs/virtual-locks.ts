import type { Locks } from '../../../src/platform/locks.ts';

interface Request {
  readonly name: string;
  readonly mode: LockMode;
  readonly tab: object;
  run(): void;
  end(error?: Error): void;
}

/**
 * A fake of one browser's Web Locks, with exclusive and shared locks, `steal`, and tab crashes. As
 * in a busy browser, a grant can overtake messages that were sent earlier.
 */
export class VirtualLocks {
  readonly #held = new Map<string, Request[]>();
  #pending: Request[] = [];

  /** Returns the lock manager for a new tab. `die()` simulates a crash. */
  tab(): Locks & { die(): void } {
    const tab = {};
    const request = (name: string, ...rest: unknown[]) => this.#request(tab, name, rest);
    return {
      request: request as LockManager['request'],
      query: async () => this.#snapshot(),
      die: () => this.#die(tab),
    };
  }

  get heldCount(): number {
    return [...this.#held.values()].flat().length;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  async #request(tab: object, name: string, rest: unknown[]): Promise<unknown> {
    const callback = rest.at(-1) as LockGrantedCallback<unknown>;
    const {
      mode = 'exclusive',
      signal,
      steal,
      ifAvailable,
    }: LockOptions = rest.length > 1 ? (rest[0] as LockOptions) : {};
    signal?.throwIfAborted();
    if (ifAvailable && !this.#isFree(name, mode)) return callback(null);
    if (steal)
      for (const holder of this.#held.get(name) ?? [])
        holder.end(new DOMException('stolen', 'AbortError'));
    return new Promise((resolve, reject) => {
      const item: Request = {
        name,
        mode,
        tab,
        run: async () => {
          signal?.removeEventListener('abort', abort);
          const result = await callback({ name, mode } as Lock);
          item.end();
          resolve(result);
        },
        end: (error) => {
          this.#remove(item);
          if (error) reject(error);
        },
      };
      const abort = () => item.end(signal?.reason);
      signal?.addEventListener('abort', abort);
      if (steal || ifAvailable) this.#grant(item);
      else this.#pending.push(item);
      this.#look();
    });
  }

  #die(tab: object): void {
    this.#pending = this.#pending.filter((item) => item.tab !== tab);
    for (const [name, items] of this.#held) {
      this.#held.set(
        name,
        items.filter((item) => item.tab !== tab),
      );
    }
    this.#look();
  }

  #remove(item: Request): void {
    this.#pending = this.#pending.filter((other) => other !== item);
    this.#held.set(
      item.name,
      (this.#held.get(item.name) ?? []).filter((other) => other !== item),
    );
    this.#look();
  }

  #look(): void {
    queueMicrotask(() => {
      for (const item of [...this.#pending]) {
        if (!this.#isFree(item.name, item.mode) || !this.#pending.includes(item)) continue;
        this.#pending = this.#pending.filter((other) => other !== item);
        this.#grant(item);
      }
    });
  }

  #isFree(name: string, wanted: LockMode): boolean {
    const holders = this.#held.get(name) ?? [];
    return holders.every(({ mode }) => mode === 'shared' && wanted === 'shared');
  }

  #grant(item: Request): void {
    this.#held.set(item.name, [...(this.#held.get(item.name) ?? []), item]);
    item.run();
  }

  #snapshot(): LockManagerSnapshot {
    const info = ({ name, mode }: Request): LockInfo => ({ name, mode });
    return { held: [...this.#held.values()].flat().map(info), pending: this.#pending.map(info) };
  }
}
