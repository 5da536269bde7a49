import { checkValue, NAME } from '../../base/validation.ts';
import { TypedEventTarget } from '../../node/event.ts';
import type { VoterConfig } from './machine/election/by-vote/voter-config.ts';
import type { VoterRole, VotersChange, Voting } from './machine/election/by-vote/voting.ts';
import type { Machine } from './machine/machine.ts';

/** Events of {@link Voters}. */
export interface VotersEventMap {
  /** `config` or `role` has changed. */
  change: Event;
}

/**
 * The voters of a `quorum()` election. Only the leader can change them, one at a time, as in Raft's
 * single-server changes (Ongaro's dissertation, section 4.1). Other elections have no voters.
 */
export class Voters extends TypedEventTarget<VotersEventMap> {
  /** @internal Resolves once replicated states no longer depend on a removed voter. */
  afterRemoval: ((id: string) => Promise<void>) | undefined;

  /**
   * The latest voter configuration known here. `null` until one is known, and without `quorum()`.
   */
  get config(): VoterConfig | null {
    return null;
  }

  /**
   * This node's role: `voter`, `observer` (follows but does not vote, as while its store fails),
   * `founding` (the initial voters are bootstrapping) or `starting` (the store is being read).
   */
  get role(): VoterRole {
    return 'observer';
  }

  /**
   * Promotes a member to a voter, once it has acknowledged several heartbeats and stored the
   * configuration.
   *
   * With `evidence`, the member is a non-voting learner until it has caught up with the leader. The
   * application replicates its state. After 10 s the change is refused with the rule
   * `learner-behind`.
   *
   * @param id - The member's `id`.
   * @returns A promise that resolves once a majority of voters has stored the change.
   * @throws `VotersRefusedError`, `DoyenError` with code `left`, or TypeError without `quorum()`.
   */
  add(id: string): Promise<void> {
    return this.change({ kind: 'add', id });
  }

  /**
   * Removes a voter, even an offline one. Unlike after an automatic removal, no leader adds it
   * back.
   *
   * With `evidence`, waits while voters that are behind the leader would form a majority. After 10
   * s the change is refused with the rule `voters-behind`.
   *
   * Waits only for the `replicated()` states that are open on this node, so open all of them before
   * retiring a voter's store.
   *
   * @param id - The voter's `id`.
   * @returns A promise that resolves once a majority of voters has stored the change, and no
   * `replicated()` state on this node depends on the removed voter.
   * @throws The same errors as `add()`, or `DoyenError` with code `timeout` if the voter was
   * removed but a replicated state still depends on it after 10 s.
   */
  async remove(id: string): Promise<void> {
    await this.change({ kind: 'remove', id });
    await this.afterRemoval?.(id);
  }

  /**
   * Replaces a lost voter by calling `remove()` and then `add()`.
   *
   * @param old - The voter to remove.
   * @param id - The member to add. It can be the same id with a new store.
   * @returns A promise that resolves once both changes are stored.
   * @throws The same errors as `add()`. If adding fails, `old` stays removed.
   */
  async replace(old: string, id: string): Promise<void> {
    checkValue('id', id, NAME, 'voters.replace()');
    await this.change({ kind: 'remove', id: old });
    await this.add(id);
    if (old !== id) await this.afterRemoval?.(old);
  }

  /** @internal */
  protected async change(_change: VotersChange): Promise<void> {
    throw new TypeError('This cluster has no voters to change. Pass election: quorum() to join().');
  }
}

/** Only valid for a machine whose election is `quorum()`. */
export const votingOf = ({ election }: Machine): Voting => election as Machine['election'] & Voting;
