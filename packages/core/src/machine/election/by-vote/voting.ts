import type { VoterConfig } from './voter-config.ts';

/** Which part a node plays where voters decide; `starting` until its store has answered. */
export type VoterRole = 'starting' | 'founding' | 'voter' | 'observer';

/** Why a voter lost its storage. */
export type StorageProblem = 'storage-failed' | 'storage-corrupt' | 'storage-conflict';

/** A change of the voters that the application asks the leader for (Q9). */
export interface VotersChange {
  readonly kind: 'add' | 'remove';
  readonly id: string;
}

/** It is called in the middle of an input, so it must not call the machine. */
export type ChangeDone = (refusal: ChangeRefusal | null) => void;

/** An election by votes offers this beyond other elections. */
export interface Voting {
  readonly config: VoterConfig | null;
  readonly role: VoterRole;
  /** The newest evidence among the voters that elected this node (Q11). */
  readonly evidence: unknown;
  /** `bytes`: what the store held, `null` for nothing. `freshId`: the id of this storage if it is new. */
  restore(bytes: Uint8Array | null, freshId: string): void;
  stored(ticket: number): void;
  storageFailed(problem: StorageProblem, message: string): void;
  /** Calls `done` once: with why the change was refused, or with `null` when it has come about. */
  changeVoters(change: VotersChange, done: ChangeDone): void;
}

/** Which rule forbids a change of the voters (Q9). */
export type VotersRefusal =
  /** Only the leader changes who votes. */
  | 'not-leader'
  /** Too few voters have stored the config in force, or too few of the new voters answer. */
  | 'config-quorum'
  /** The leader adds or removes only one voter at a time. */
  | 'one-at-a-time'
  /** The leader cannot remove itself: it has to hand over first. */
  | 'leader-stays'
  | 'never-empty';

/** Why the voters were not changed. */
export type ChangeRefusal =
  | VotersRefusal
  /** No member has this id, or the leader suspects that member. */
  | 'not-a-member'
  /** The member did not say with which storage it would vote, so it has none. */
  | 'no-storage'
  /** The member did not answer enough of the leader's beats. */
  | 'not-following'
  /** The new voter's evidence did not catch up with the leader's in time (Q14). */
  | 'learner-behind'
  /** Voters whose evidence is behind the leader's would form a majority after the change (Q14). */
  | 'voters-behind'
  /** The leader is handing over. */
  | 'transfer-pending'
  /** Too many other changes are waiting already. */
  | 'too-many'
  /** The leader's term ended first; the config shows whether the change came about. */
  | 'lost';
