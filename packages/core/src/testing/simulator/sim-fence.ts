import type { FencingToken } from '../../base/token.ts';
import { type FenceVerdict, verdictOn } from '../../fence/verdict.ts';

export type { FenceVerdict };

/** One use of a simulated fence. */
export interface FenceEntry {
  /** Virtual milliseconds. */
  readonly at: number;
  readonly token: FencingToken;
  readonly verdict: FenceVerdict;
}

/** A simulated resource that lets only the newest leader act on it. */
export class SimFence {
  readonly #record: (entry: Omit<FenceEntry, 'at'>) => FenceEntry;
  readonly #log: FenceEntry[] = [];
  #mark: FencingToken;

  constructor(cluster: string, record: (entry: Omit<FenceEntry, 'at'>) => FenceEntry) {
    this.#mark = { cluster, epoch: 0, holder: '' };
    this.#record = record;
  }

  /** Every admission attempt, oldest first. */
  get log(): readonly FenceEntry[] {
    return this.#log;
  }

  /** The highest epoch admitted; 0 before the first. */
  highestEpoch(): number {
    return this.#mark.epoch;
  }

  /** Returns the verdict on a token. Admitting it atomically raises the high-water mark. */
  admit(token: FencingToken): FenceVerdict {
    const verdict = verdictOn(token, this.#mark);
    if (verdict === 'admitted') this.#mark = token;
    this.#log.push(this.#record({ token, verdict }));
    return verdict;
  }
}
