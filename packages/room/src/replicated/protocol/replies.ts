import { sizeOf } from '../value/json.ts';
import { ownerOf } from './ballot.ts';
import type { Environment } from './environment.ts';
import {
  MAX_UPDATE_BYTES_IN_FLIGHT,
  MAX_UPDATES_IN_FLIGHT,
  type Message,
  type Request,
} from './messages.ts';
import { FIRST_DELAY_MS } from './retry.ts';

/**
 * Sends an acceptor's replies. One about a step that is already committed is not a vote, and the
 * next reply implies it. So when steps follow each other quickly, several share one (R19a).
 */
export class Replies {
  readonly #env: Environment;
  /** The latest reply, if it has yet to be sent, and how many requests it answers. */
  #held: { readonly reply: Message<'accepted'>; readonly count: number } | null = null;
  #nextAt = -Infinity;

  constructor(env: Environment) {
    this.#env = env;
  }

  send(request: Request, reply: Message): void {
    const coordinator = ownerOf(request.ballot);
    // A reply to this member costs no message, and holding it would cost a timer.
    if (coordinator !== this.#env.self && reply.type === 'accepted' && canWait(request, reply)) {
      this.#held = { reply, count: (this.#held?.count ?? 0) + 1 };
      return;
    }

    this.#held = null;
    this.#env.send(coordinator, reply);
  }

  poll(): void {
    const env = this.#env;
    const held = this.#held;
    if (!held || (held.count < MAX_SHARED && !env.isDue(this.#nextAt))) return;

    this.#held = null;
    this.#nextAt = env.now() + SPACING_MS;
    env.send(ownerOf(held.reply.ballot), held.reply);
  }
}

function canWait(request: Request, { stamp }: Message<'accepted'>): boolean {
  if (request.type !== 'accept') return false;
  if (stamp.ballot !== request.ballot || stamp.step !== request.committed) return false;
  return !request.update || sizeOf(request.update) <= MAX_SHARED_UPDATE_BYTES;
}

/** With these two limits, unanswered updates take at most half of the coordinator's window. */
const MAX_SHARED = MAX_UPDATES_IN_FLIGHT / 2;
const MAX_SHARED_UPDATE_BYTES = MAX_UPDATE_BYTES_IN_FLIGHT / MAX_UPDATES_IN_FLIGHT;
/**
 * How long after the previous reply a held one is sent. Each reply restarts the coordinator's wait
 * before a probe. Counting from the request instead would lengthen the round trip, and cause probes
 * on a slow link.
 */
const SPACING_MS = FIRST_DELAY_MS / 2;
