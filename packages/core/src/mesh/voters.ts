import { checkValue, NAME } from '../base/validation.ts';
import type { VoterConfig } from '../machine/election/by-vote/voter-config.ts';
import type { VoterRole, VotersChange, Voting } from '../machine/election/by-vote/voting.ts';
import type { Machine } from '../machine/machine.ts';
import { TypedEventTarget } from '../node/event.ts';

/** Events of {@link Voters}. */
export interface VotersEventMap {
  /** `config` or `role` has changed. */
  change: Event;
}

/**
 * The voters of an election by `quorum()`. Only the leader changes them, one at a time. In other elections
 * there are none.
 */
export class Voters extends TypedEventTarget<VotersEventMap> {
  /** The voters as this node knows them; `null` before it does, and in elections without votes. */
  get config(): VoterConfig | null {
    return null;
  }

  /**
   * What this node is: `voter`; `observer`, which follows and never votes; `founding` while the
   * first voters wait for each other; `starting` until the store has answered.
   */
  get role(): VoterRole {
    return 'observer';
  }

  /**
   * Makes a member a voter, once it has answered some beats and has stored who votes. Resolves when
   * most voters have stored the change.
   *
   * With `evidence`, the member is a non-voting learner until it has caught up with the leader. The application
   * replicates its state; after 10 s the change is refused with the rule `learner-behind`.
   * @throws VotersRefusedError; DoyenError `left`. Nothing changed then.
   */
  add(id: string): Promise<void> {
    return this.change({ kind: 'add', id });
  }

  /**
   * Takes the vote of a node, whether it lives or not.
   *
   * With `evidence`, waits while voters that are behind the leader would form a majority. After 10 s the
   * change is refused with the rule `voters-behind`.
   * @throws VotersRefusedError; DoyenError `left`. Nothing changed then.
   */
  remove(id: string): Promise<void> {
    return this.change({ kind: 'remove', id });
  }

  /**
   * Removes `old`, then adds `id`, which may be the same with another storage: for a voter that is
   * gone. In between there is one voter less.
   * @throws VotersRefusedError; when it is about adding `id`, `old` is removed.
   */
  async replace(old: string, id: string): Promise<void> {
    checkValue('id', id, NAME, 'voters.replace()');
    await this.remove(old);
    await this.add(id);
  }

  /** @internal */
  protected async change(_change: VotersChange): Promise<void> {
    throw new TypeError('This cluster has no voters to change. Pass election: quorum() to join().');
  }
}

/** The election of a machine that `quorum()` has made. */
export const votingOf = ({ election }: Machine): Voting => election as Machine['election'] & Voting;
