import type { SafetyRules } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';

/** The size of the model and the failures it includes. */
export interface Bounds {
  readonly voters: number;
  readonly epochs: number;
  /** The number of config versions, including the initial one. */
  readonly versions: number;
  /** Whether the last voter may lose its storage once and restart with a new one. */
  readonly hasLoss: boolean;
  /** Whether leaders may write through a fence at any time. */
  readonly hasFence: boolean;
  /** Whether other voters can act during a write. Otherwise writes finish in the same step. */
  readonly hasOpenWrites: boolean;
  /** Omits crashes, abandoned campaigns and gossip, which greatly reduces the state space. */
  readonly isCalm: boolean;
  /** Whether to merge states that differ only in voter names. */
  readonly hasSymmetry: boolean;
}

/** The default bounds for a full run. */
export const BOUNDS: Bounds = {
  voters: 3,
  epochs: 3,
  versions: 3,
  hasLoss: false,
  hasFence: false,
  hasOpenWrites: false,
  isCalm: false,
  hasSymmetry: true,
};

/** The invariants: one winner per epoch, a monotonic fence, and monotonic persistent state. */
export type Watch = 'wins' | 'fence' | 'disk';

export const WATCHED: readonly Watch[] = ['wins', 'fence', 'disk'];

export interface WorldOptions extends Partial<Bounds> {
  /** @defaultValue the production rules */
  readonly rules?: SafetyRules;
  /** @defaultValue all */
  readonly watched?: readonly Watch[];
}
