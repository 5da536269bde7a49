import { DoyenError } from '../../base/error.ts';
import { EvictionError } from '../../store/eviction-error.ts';
import { type JournalDisk, MemoryJournals } from '../../store/memory-journal.ts';
import { isSameRecord } from '../../store/record.ts';
import type { Store } from '../../store/store.ts';

/**
 * A store's failure mode, or `null` for a healthy store.
 *
 * - `read`, `write`: that operation rejects and changes nothing.
 * - `lost-ack`: a write takes effect, but rejects.
 * - `torn`: a write stops halfway, which damages the record permanently.
 * - `hang`: every operation waits until the mode changes.
 */
export type StoreFailure = 'read' | 'write' | 'lost-ack' | 'torn' | 'hang' | null;

export interface SimDisk {
  /** Adds a line to the trace. */
  act(what: string): void;
  /** Runs a callback after the disk's latency and `extraMs`, even if the node has crashed. */
  later(callback: () => void, extraMs: number): void;
}

/**
 * A node's or a browser's durable store. It survives crashes, and writes in progress still
 * complete.
 */
export class SimStore {
  readonly #disk: SimDisk;
  readonly #records = new Map<string, Uint8Array>();
  readonly #journals = new MemoryJournals();
  #failure: StoreFailure = null;
  #delayMs = 0;
  #writeCount = 0;
  #evictionCount = 0;
  readonly #held: (() => void)[] = [];

  /** @internal */
  constructor(disk: SimDisk) {
    this.#disk = disk;
  }

  /** The current failure mode. */
  get failure(): StoreFailure {
    return this.#failure;
  }

  /** Durable writes so far. */
  get writeCount(): number {
    return this.#writeCount;
  }

  /** The entries of each journal of `replicated()`, by key. Their format is not stable. */
  get journals(): Record<string, string[]> {
    return Object.fromEntries(
      [...this.#journals.logs].map(([key, { entries }]) => [key, entries.map(({ text }) => text)]),
    );
  }

  /** Sets the failure mode. Pass `null` to repair the store. */
  fail(failure: StoreFailure): void {
    this.#disk.act(`${failure === null ? 'works' : `fails: ${failure}`}`);
    this.#failure = failure;
    if (failure !== 'hang') for (const operation of this.#held.splice(0)) operation();
  }

  /** @internal Makes every operation take this much longer. */
  delay(ms: number): void {
    this.#disk.act(`takes ${ms} ms longer`);
    this.#delayMs = ms;
  }

  /** Deletes every journal, as a browser does when it is short of space. */
  evict(): void {
    this.#disk.act('is evicted');
    this.discard();
  }

  /** Damages the last entry of every journal. */
  corrupt(): void {
    this.#disk.act('is corrupted');
    for (const { entries } of this.#journals.logs.values()) {
      for (const entry of entries.slice(-1)) entry.text = entry.text.slice(0, -1);
    }
  }

  /** @internal Deletes every journal, and fails the handles that are open. */
  discard(): void {
    this.#journals.logs.clear();
    this.#evictionCount += 1;
  }

  /** @internal Returns a view for one node instance. Results are deferred while it is paused. */
  for(arrive: (callback: () => void) => void): Required<Store> {
    const answer = <T>(work: () => T) =>
      new Promise<T>((resolve, reject) => {
        const run = () => {
          const outcome = attempt(work);
          arrive(() => ('value' in outcome ? resolve(outcome.value) : reject(outcome.error)));
        };
        const start = () => (this.#failure === 'hang' ? this.#held.push(run) : run());
        this.#disk.later(start, this.#delayMs);
      });

    return {
      journal: (key) => {
        const evictionCount = this.#evictionCount;
        const disk: JournalDisk = (kind, operation) =>
          answer(() => {
            if (evictionCount === this.#evictionCount) return this.#useJournal(kind, operation);
            throw new DoyenError('storage-failed', 'simulated eviction', {
              cause: new EvictionError(),
            });
          });
        return this.#journals.open(key, disk);
      },
      read: (key) => answer(() => this.#read(key)),
      write: (key, next, previous) => answer(() => this.#write(key, next.slice(), previous)),
    };
  }

  /** A torn journal write takes effect, but is reported as a failure. */
  #useJournal<T>(kind: 'read' | 'write', operation: () => T): T {
    if (this.#failure === kind) throw new DoyenError('storage-failed', `simulated ${kind} failure`);
    const result = operation();
    if (kind === 'read') return result;
    this.#writeCount += 1;
    this.#acknowledge();
    return result;
  }

  #read(key: string): Uint8Array | null {
    if (this.#failure === 'read') throw new DoyenError('storage-failed', 'simulated read failure');
    return this.#records.get(key)?.slice() ?? null;
  }

  #write(key: string, next: Uint8Array, previous: Uint8Array | null): void {
    if (this.#failure === 'write') {
      throw new DoyenError('storage-failed', 'simulated write failure');
    }
    if (!isSameRecord(this.#records.get(key) ?? null, previous)) {
      throw new DoyenError('storage-conflict', 'another writer changed the record');
    }
    this.#writeCount += 1;
    const isTorn = this.#failure === 'torn';
    this.#records.set(key, isTorn ? next.slice(0, Math.floor(next.length / 2)) : next);
    this.#acknowledge();
  }

  #acknowledge(): void {
    if (this.#failure === 'torn' || this.#failure === 'lost-ack') {
      throw new DoyenError('storage-failed', `simulated ${this.#failure} write`);
    }
  }
}

function attempt<T>(work: () => T): { readonly value: T } | { readonly error: unknown } {
  try {
    return { value: work() };
  } catch (error) {
    return { error };
  }
}

/** The latency of a small durable write on flash storage. */
export const DISK_MS = [1, 8] as const;
