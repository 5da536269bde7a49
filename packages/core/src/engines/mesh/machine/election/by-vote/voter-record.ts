import type { Voter, VoterConfig } from './voter-config.ts';

/** Identifies one run of a voter. A restart changes `instance`. */
export interface CandidateId extends Voter {
  readonly instance: string;
}

/** A voter's persistent state, written atomically (Q1). */
export interface VoterRecord {
  /** The random id assigned at bootstrap, or '' before it. */
  readonly group: string;
  readonly storageId: string;
  /** The highest epoch that this voter has entered: Raft's `currentTerm`. */
  readonly epoch: number;
  /** The candidate that received its vote in that epoch. */
  readonly votedFor: CandidateId | null;
  readonly config: VoterConfig | null;
}

/** The record of a voter that has never stored anything. */
export function blankRecord(storageId: string): VoterRecord {
  return { group: '', storageId, epoch: 0, votedFor: null, config: null };
}
