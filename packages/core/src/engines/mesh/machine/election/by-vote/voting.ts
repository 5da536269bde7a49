import type { VoterConfig } from './voter-config.ts';

/**
 * A node's role in a quorum election. It is `starting` while its store loads, and `founding` while
 * the initial voters bootstrap.
 */
export type VoterRole = 'starting' | 'founding' | 'voter' | 'observer';

/** A request to add or remove a voter. */
export interface VotersChange {
  readonly kind: 'add' | 'remove';
  readonly id: string;
}

/** Called while an input is being processed, so it must not reenter the machine. */
export type ChangeDone = (refusal: ChangeRefusal | null) => void;

/** The operations that only a quorum election supports. */
export interface Voting {
  readonly config: VoterConfig | null;
  readonly role: VoterRole;
  /** The newest evidence among the voters that elected this node (Q11). */
  readonly evidence: unknown;
  /**
   * Loads the stored record. If `bytes` is `null`, creates one with the storage id `freshId`.
   * Returns what is wrong with the record, or `null`.
   */
  restore(bytes: Uint8Array | null, freshId: string): string | null;
  stored(ticket: number): void;
  /** Makes this node an observer until the driver calls `stored()` or `restore()` after all. */
  storageFailed(): void;
  /** Calls `done` once, with the refusal or with `null` on success. */
  changeVoters(change: VotersChange, done: ChangeDone): void;
}

/** The safety rule that forbids a voter change. */
export type VotersRefusal =
  /** Only the leader can change the voters. */
  | 'not-leader'
  /** The current config has not committed, or too few of the new voters are responding. */
  | 'config-quorum'
  /** The leader adds or removes only one voter at a time. */
  | 'one-at-a-time'
  /** The leader cannot remove itself. Transfer leadership first. */
  | 'leader-stays'
  | 'never-empty';

/** Why the voters were not changed. */
export type ChangeRefusal =
  | VotersRefusal
  /** No member has this id, or the leader suspects that member. */
  | 'not-a-member'
  /** The member reported no storage id. It probably has no `store`. */
  | 'no-storage'
  /** The member acknowledged too few heartbeats. */
  | 'not-following'
  /** The new voter's evidence did not catch up with the leader's in time (Q14). */
  | 'learner-behind'
  /** Voters whose evidence is behind the leader's would form a majority after the change (Q14). */
  | 'voters-behind'
  /** A leadership transfer is in progress. */
  | 'transfer-pending'
  /** Eight changes are already queued, or there are already 15 voters. */
  | 'too-many'
  /** The term ended or the time ran out. The change may still take effect, so check the config. */
  | 'lost';
