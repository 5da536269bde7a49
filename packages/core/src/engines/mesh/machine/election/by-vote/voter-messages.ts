import { isPlausible, violation } from '../../context.ts';
import { broadcast, post } from '../../members/router.ts';
import type { View } from '../../members/view.ts';
import { CodecError, UnknownTypeError } from '../../wire/fields.ts';
import type { MemberRecord } from '../../wire/record.ts';
import { decodeBallot, encodeBallot } from './ballot-codec.ts';
import type { BallotMessage } from './ballot-message.ts';
import type { Voter, VoterConfig } from './voter-config.ts';
import type { CandidateId } from './voter-record.ts';

/** Sends voter messages and validates incoming ones (Q8). */
export class VoterMessages {
  readonly #view: View;

  constructor(view: View) {
    this.#view = view;
  }

  send(instance: string, message: BallotMessage): void {
    post(this.#view, instance, { type: 'ballot', payload: encodeBallot(message) });
  }

  /** Does nothing if `id` is this node or not a member. */
  sendTo(id: string, message: BallotMessage): void {
    const entry = this.#view.alive.get(id);
    if (entry && entry !== this.#view.self) this.send(entry.instance, message);
  }

  broadcast(message: BallotMessage): void {
    broadcast(this.#view, { type: 'ballot', payload: encodeBallot(message) });
  }

  /**
   * Decodes a message and checks its sender, epoch and group. If it is invalid, reports a violation
   * and returns `null` (Q8). A later release's type returns `null` without a violation (M11c).
   */
  read(bytes: Uint8Array, sender: MemberRecord, group: string, peer: string): BallotMessage | null {
    try {
      const message = decodeBallot(bytes);
      const problem = this.#problemOf(message, sender, group);
      if (!problem) return message;
      violation(this.#view, peer, 'Q8', `"${message.type}" ${problem}`);
    } catch (error) {
      if (error instanceof UnknownTypeError) return null;
      if (!(error instanceof CodecError)) throw error;
      violation(this.#view, peer, 'M11', `malformed ballot: ${error.message}`);
    }
    return null;
  }

  #problemOf(message: BallotMessage, sender: MemberRecord, group: string): string | null {
    const { voter, leader, candidate, epoch = 0, reached = 0, config } = message as CheckedFields;
    const { id, instance } = { ...sender, ...(voter ?? leader ?? candidate) };
    if (id !== sender.id || instance !== sender.instance) {
      return `names ${id} (${instance}) but was sent by ${sender.id} (${sender.instance})`;
    }

    const highest = Math.max(epoch, reached, config?.epoch ?? 0);
    if (highest > 0 && !isPlausible(this.#view, highest)) {
      return `has the implausible epoch ${highest}`;
    }

    const isApart = message.type !== 'introduce' && group !== '' && message.group !== group;
    return isApart ? 'is from a separately bootstrapped voter group' : null;
  }
}

/** The fields to validate. In a vote, `voter` is the sender and `candidate` is only an instance. */
interface CheckedFields {
  readonly voter?: Voter;
  readonly leader?: CandidateId;
  readonly candidate?: CandidateId;
  readonly epoch?: number;
  readonly reached?: number;
  readonly config?: VoterConfig | null;
}
