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
  /** Whether calls are logged, so that a merge can replay them (R13). */
  readonly keepsLog: boolean;
  /** Explains to a caller what may be keeping the state from making progress. */
  readonly stallHint: string;
  /** Whether a message of this size travels in parts (R33). */
  isLarge(bytes: number): boolean;
  /** Whether a member that follows `leader` acts on a message, rather than ignoring it. */
  admits(from: string, message: Message, leader: string | null): boolean;
  /** Whether the state may be continuing among members that this one cannot reach (R24a). */
  isCutOff(voters: readonly VoterSet[]): boolean;
  /** What the state's clock must at least read now (R10). */
  minTime(): number;

  // Recovery

  /** The acceptors that a coordinator asks for promises, given the members that have the state. */
  acceptors(replicas: readonly string[], isRecovering: boolean): readonly string[];
  /** Returns `null` while the coordinator has to wait. */
  choose(survey: Survey): Choice | null;
  /** Whether a promise that came after recovery holds a history that should replace `head`. */
  isContender(report: Report, head: Header): boolean;

  // Voting

  /** Whether a quorum of these voters is among the given members. */
  hasQuorum(voters: readonly VoterSet[], instances: readonly string[]): boolean;
  /**
   * Whether a coordinator should give up on its voters and recover again.
   *
   * @param waitingSince - When the step in flight last made progress, or `Infinity` if there is none.
   */
  shouldRecover(
    voters: readonly VoterSet[],
    replicas: readonly string[],
    waitingSince: number,
  ): boolean;
  /** The voters that the state should have, given the replicas that have caught up. */
  desiredVoters(caughtUp: readonly Participant[], current: VoterSet): VoterSet;
  /** Whether a follower receives only committed steps. */
  isLearner(instance: string): boolean;

  // Newcomers (R30)

  /** A first update up to this size travels with the step that makes its recipient a voter. */
  readonly smallUpdateBytes: number;
  /** How long the step that ends a change of voters waits for a newcomer's first calls. */
  readonly firstCallsMs: number;
  /** Whether this member may show its first value, given the voters in the last step that it accepted. */
  canBeReady(voters: readonly VoterSet[]): boolean;
}

export const isLargeForNetwork = (bytes: number): boolean => bytes > MAX_WHOLE_MESSAGE_BYTES;

export function newestHeader(reports: readonly Report[]): Header | null {
  let newest: Header | null = null;
  for (const { header } of reports)
    if (compareStamps(stampOf(header), stampOf(newest)) > 0) newest = header;
  return newest;
}

export const votesOf = (participants: readonly Participant[]): (string | null)[] =>
  participants.map(({ voter }) => voter);

const MAX_WHOLE_MESSAGE_BYTES = 32 * 1024;
