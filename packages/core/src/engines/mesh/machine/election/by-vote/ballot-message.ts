import type { Voter, VoterConfig } from './voter-config.ts';
import type { CandidateId } from './voter-record.ts';

/** A message between voters. `group` distinguishes independently bootstrapped voter sets. */
export type BallotMessage =
  | RequestVoteMessage
  | VoteMessage
  | HeartbeatMessage
  | AckMessage
  | IntroduceMessage
  | ConfigMessage;

/** Raft's RequestVote. A pre-vote only asks whether the vote would be granted (Q4). */
export interface RequestVoteMessage {
  readonly type: 'request-vote';
  readonly group: string;
  readonly isPreVote: boolean;
  readonly epoch: number;
  readonly candidate: CandidateId;
  readonly config: VoterConfig;
  /** JSON of the application's evidence; '' for none (Q3). */
  readonly evidence: string;
  /** Identifies the leader that is transferring leadership to the candidate (Q10). */
  readonly permit: Permit | null;
}

export interface Permit {
  readonly epoch: number;
  readonly instance: string;
}

/** Why a vote was denied. */
export type Denial =
  'epoch' | 'voted' | 'sticky' | 'silent' | 'evidence' | 'config' | 'not-a-voter';

export interface VoteMessage {
  readonly type: 'vote';
  readonly group: string;
  readonly isPreVote: boolean;
  /** The epoch from the request. */
  readonly epoch: number;
  /** The candidate's instance. */
  readonly candidate: string;
  readonly voter: Voter;
  /** `null` if the vote is granted. */
  readonly denial: Denial | null;
  /** The voter's current epoch. */
  readonly reached: number;
  readonly evidence: string;
  /** The voter's config, if it is newer than the candidate's. */
  readonly config: VoterConfig | null;
}

/**
 * The equivalent of Raft's empty AppendEntries. Acknowledgment by a majority renews the lease (Q6).
 */
export interface HeartbeatMessage {
  readonly type: 'heartbeat';
  readonly group: string;
  readonly epoch: number;
  readonly leader: CandidateId;
  readonly round: number;
  /** `null` once the voter has acknowledged the current config. */
  readonly config: VoterConfig | null;
}

export interface AckMessage {
  readonly type: 'ack';
  readonly group: string;
  /** The voter's current epoch. The leader steps down if it is higher than its own. */
  readonly epoch: number;
  /** The heartbeat's round, or 0 if that heartbeat was from an earlier epoch. */
  readonly round: number;
  readonly voter: Voter;
  /** The config that the voter has stored. */
  readonly configEpoch: number;
  readonly configVersion: number;
  readonly evidence: string;
}

/**
 * Announces a node's storage id during bootstrap (Q0). `wantsAnswer` requests the receiver's in
 * return.
 */
export interface IntroduceMessage {
  readonly type: 'introduce';
  readonly voter: Voter;
  /** The sender's configured initial voters. Empty if it is not one of them. */
  readonly founders: readonly string[];
  readonly wantsAnswer: boolean;
}

/**
 * Announces the sender's stored config. `isComplete` means that every initial voter has stored the
 * first config (Q0).
 */
export interface ConfigMessage {
  readonly type: 'config';
  readonly group: string;
  readonly voter: Voter;
  readonly config: VoterConfig;
  readonly isComplete: boolean;
  readonly wantsAnswer: boolean;
}
