import { sizeOf } from '../../value/json.ts';
import type { Message } from '../messages.ts';
import type { Call } from '../snapshot.ts';
import { hasVoter, isQuorum, type VoterSet } from '../voters.ts';
import type { BallotContext } from './context.ts';
import type { Follower } from './follower.ts';

/**
 * Sends a large input to the followers before its call runs, one call at a time (R31).
 *
 * Only one step is in flight, so a step that carried the input would hold up every other call until
 * a quorum had downloaded it. This way, the step only refers to the input.
 */
export class Staging {
  readonly #context: BallotContext;
  readonly #delivered = new WeakSet<Call>();
  /**
   * The members to which an input is on its way. A slow one may still be receiving an earlier
   * input.
   */
  readonly #receivers = new Set<string>();
  #current: Staged | null = null;

  constructor(context: BallotContext) {
    this.#context = context;
  }

  /** Whether an input has yet to reach a quorum. */
  get isBusy(): boolean {
    return this.#current !== null;
  }

  /** Whether a call can run now. If not, its input is sent as soon as it is that call's turn. */
  admit(caller: string, call: Call): boolean {
    const { env, mode, ballot } = this.#context;
    if (!mode.isLarge(sizeOf(call)) || this.#delivered.has(call)) return true;
    if (this.#current) return false;
    const message = { type: 'input', ballot, input: call.input ?? null } as const;
    this.#current = { call, caller, message, recipients: new Set([env.self, caller]) };
    env.wakeAt(env.now());
    return false;
  }

  poll(followers: readonly Follower[], voters: readonly VoterSet[]): void {
    const { env } = this.#context;
    const current = this.#current;
    if (!current) return;

    const votes: (string | null)[] = [];
    for (const { instance, voter } of followers) {
      if (this.#receivers.has(instance)) continue;
      if (current.recipients.has(instance)) {
        votes.push(voter);
      } else if (env.send(instance, current.message, () => this.#receivers.delete(instance))) {
        this.#receivers.add(instance);
      }
      current.recipients.add(instance);
    }
    if (!isQuorum(voters, votes)) return;

    // In a room of three, the caller and the coordinator are a quorum. The third member would see
    // none of its own calls commit until it had the input too.
    const others = followers.filter(
      ({ instance, voter }) =>
        instance !== env.self &&
        instance !== current.caller &&
        voter !== null &&
        hasVoter(voters, voter),
    );
    const isReceiving = ({ instance }: Follower) => this.#receivers.has(instance);
    if (others.length > 0 && others.every(isReceiving)) return;

    this.#delivered.add(current.call);
    this.#current = null;
  }
}

interface Staged {
  readonly call: Call;
  readonly caller: string;
  readonly message: Message<'input'>;
  /** The members that have the input, or are being sent it. */
  readonly recipients: Set<string>;
}
