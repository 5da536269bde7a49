import { compareStamps, stampOf } from '../ballot.ts';
import type { Message } from '../messages.ts';
import type { Header } from '../snapshot.ts';
import type { VoterSet } from '../voters.ts';

/** A replica, and its identity as a voter. */
export interface Participant {
  readonly instance: string;
  readonly voter: string | null;
}

/** A replica's promise. */
export type Report = Message<'promise'> & Participant;

/** What a new coordinator has learned so far. */
export interface Survey {
  readonly reports: readonly Report[];
  readonly startedAt: number;
  readonly lastReportAt: number;
  /** Whether the previous ballot ended because a competing fork appeared. */
  readonly isMerging: boolean;
}

/** Where a ballot starts. */
export interface Choice {
  /** The snapshot to recover, or `null` to create the state. */
  readonly header: Header | null;
  /** Present if the ballot starts a new fork, as it does when it creates the state. */
  readonly forkVoters?: VoterSet;
  /** The devices of the previous voters that may be continuing the state elsewhere. */
  readonly awaited?: readonly string[];
}

/** Everything that differs between tabs, devices and `quorum()`. */
export interface Mode {
  /** Whether a coordinator may eventually proceed without a quorum (R11). */
  readonly canFork: boolean;
  /** Whether all members share one journal and one wall clock. */
  readonly isSingleMachine: boolean;
  /** Explains to a caller what may be keeping the state from making progress. */
  readonly stallHint: string;
  /** Returns `null` while the coordinator has to wait. */
  choose(survey: Survey): Choice | null;
  /** Whether a quorum of these voters is among the given members. */
  hasQuorum(voters: readonly VoterSet[], instances: readonly string[]): boolean;
  /** The voters that the state should have, given the replicas that have caught up. */
  desiredVoters(caughtUp: readonly Participant[], current: VoterSet): VoterSet;
}

export function newestHeader(reports: readonly Report[]): Header | null {
  let newest: Header | null = null;
  for (const { header } of reports)
    if (compareStamps(stampOf(header), stampOf(newest)) > 0) newest = header;
  return newest;
}

export const votesOf = (participants: readonly Participant[]): (string | null)[] =>
  participants.map(({ voter }) => voter);
