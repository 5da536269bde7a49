import type { Context } from '../context.ts';
import type { Origin } from '../protocol/messages.ts';
import type { Session } from '../protocol/session.ts';

/**
 * Recognizes values that were queued on another side of a partition, which sessions retransmit once
 * it heals (E20). Dropping a value is safe: a sender that still has it offers it again in the next
 * sync.
 */
export class Side {
  readonly #context: Context;
  /**
   * Current and former leaders that have stayed reachable. A value set just before a handover can
   * arrive after the next term has begun, and its old label would otherwise get it dropped (L9).
   */
  readonly #leaders = new Set<string>();
  /**
   * Lags behind the engine, which moves to the winner's term before the table hears of the merge. A
   * losing value that was sent in between would otherwise carry the winner's label and be accepted.
   */
  #followed: Origin = { epoch: 0, leader: '' };

  constructor(context: Context) {
    this.#context = context;
    this.advance();
  }

  /** The label for outgoing values. */
  get origin(): Origin {
    const { tenure, instance } = this.#context;
    return tenure.epoch ? { epoch: tenure.epoch, leader: instance } : this.#followed;
  }

  /** Catches up with the engine's term. */
  advance(): void {
    const { epoch, leader } = this.#context.engine;
    this.#followed = { epoch, leader: leader?.instance ?? '' };
  }

  review(): void {
    const { leader, members } = this.#context.engine;
    if (leader) this.#leaders.add(leader.instance);
    for (const instance of this.#leaders) {
      const member = members.find((it) => it.instance === instance);
      if (member?.status !== 'alive') this.#leaders.delete(instance);
    }
  }

  forgetLeaders(): void {
    this.#leaders.clear();
  }

  /** Whether a value with this label was sent from this node's side. */
  includes({ member }: Session, { epoch, leader }: Origin): boolean {
    const canSplit = this.#context.engine.setTiebreaker !== undefined;
    if (!canSplit || this.#leaders.has(member.instance)) return true;
    const own = this.origin;
    return epoch === own.epoch && (leader === own.leader || !leader || !own.leader);
  }
}
