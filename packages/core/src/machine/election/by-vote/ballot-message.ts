import type { Voter, VoterConfig } from './voter-config.ts';
import type { CandidateId } from './voter-record.ts';

/** The messages of voters to each other. `group` tells the voters of one founding from all others. */
export type BallotMessage =
  | RequestVoteMessage
  | VoteMessage
  | HeartbeatMessage
  | AckMessage
  | IntroduceMessage
  | ConfigMessage;

/** A candidate asks a voter for its vote or, in a trial, whether it would get the vote (Q4). */
export interface RequestVoteMessage {
  readonly type: 'request-vote';
  readonly group: string;
  readonly isPreVote: boolean;
  readonly epoch: number;
  readonly candidate: CandidateId;
  readonly config: VoterConfig;
  /** JSON of the application's evidence; '' for none (Q3). */
  readonly evidence: string;
  /** The leader of this epoch and instance has asked the candidate to take over (Q10). */
  readonly permit: Permit | null;
}

export interface Permit {
  readonly epoch: number;
  readonly instance: string;
}

/** Why a vote is refused. */
export type Denial =
  | 'epoch'
  | 'voted'
  | 'sticky'
  | 'silent'
  | 'evidence'
  | 'config'
  | 'not-a-voter';

export interface VoteMessage {
  readonly type: 'vote';
  readonly group: string;
  readonly isPreVote: boolean;
  /** The epoch in the candidate's question. */
  readonly epoch: number;
  /** Instance of the candidate that asked. */
  readonly candidate: string;
  readonly voter: Voter;
  /** `null`: granted. */
  readonly denial: Denial | null;
  /** The epoch that the voter has reached. */
  readonly reached: number;
  readonly evidence: string;
  /** The voter's config, where it is newer than the candidate's. */
  readonly config: VoterConfig | null;
}

/** The leader's proof of life to a voter. Once a majority has acknowledged it, the lease is renewed (Q6). */
export interface HeartbeatMessage {
  readonly type: 'heartbeat';
  readonly group: string;
  readonly epoch: number;
  readonly leader: CandidateId;
  readonly round: number;
  /** `null` once the voter has said that it has stored this config. */
  readonly config: VoterConfig | null;
}

export interface AckMessage {
  readonly type: 'ack';
  readonly group: string;
  /** The epoch that the voter has reached; if it is above the leader's, the leader's term ends. */
  readonly epoch: number;
  readonly round: number;
  readonly voter: Voter;
  /** The config that the voter has stored. */
  readonly configEpoch: number;
  readonly configVersion: number;
  readonly evidence: string;
}

/**
 * A node names its storage, to found the voters or to be added to them (Q0). With `wantsAnswer` it asks the
 * receiver to name its own.
 */
export interface IntroduceMessage {
  readonly type: 'introduce';
  readonly voter: Voter;
  /** Ids of the founders in the sender's options; empty when the sender does not found the voters. */
  readonly founders: readonly string[];
  readonly wantsAnswer: boolean;
}

/**
 * The config that the sender has stored. `isComplete`: the sender knows that every founder has stored the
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
