import { type FunctionFence, memoryFence } from '@doyen/core/fence';

export interface Entry {
  readonly member: string;
  readonly epoch: number;
}

/** A run of identical writes. A `stale` one got in after a write from a higher epoch. */
export interface Row extends Entry {
  readonly id: number;
  readonly outcome: 'written' | 'stale' | 'rejected';
  /** The highest epoch in the log at the time. */
  readonly highestEpoch: number;
  readonly at: number;
  count: number;
}

/** Stands in for a database that every member can reach, even during a split. */
export class Log {
  readonly fence: FunctionFence | null;
  /** The latest rows, oldest first. */
  readonly rows: Row[] = [];
  readonly totals = { written: 0, stale: 0, rejected: 0 };
  #highestEpoch = 0;

  constructor({ hasFence }: { readonly hasFence: boolean }) {
    this.fence = hasFence ? memoryFence() : null;
  }

  append(entry: Entry): void {
    this.#highestEpoch = Math.max(this.#highestEpoch, entry.epoch);
    this.#record(entry, entry.epoch < this.#highestEpoch ? 'stale' : 'written');
  }

  noteRejection(entry: Entry): void {
    this.#record(entry, 'rejected');
  }

  #record({ member, epoch }: Entry, outcome: Row['outcome']): void {
    this.totals[outcome] += 1;

    // With a row for every write, the one that matters would scroll away within seconds.
    const last = this.rows.at(-1);
    if (last?.member === member && last.epoch === epoch && last.outcome === outcome) {
      last.count += 1;
      return;
    }

    const id = (last?.id ?? 0) + 1;
    const highestEpoch = this.#highestEpoch;
    this.rows.push({ id, member, epoch, outcome, highestEpoch, at: performance.now(), count: 1 });
    if (this.rows.length > MAX_ROWS) this.rows.shift();
  }
}

/** Enough to fill the timeline while two jobs take turns at writing. */
const MAX_ROWS = 160;
