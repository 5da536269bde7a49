import { isName } from '../../base/validation.ts';
import type { SharedSecret } from '../proof.ts';
import { createSecret } from '../secret.ts';
import { CLOSE } from './socket.ts';

/** Each end of a socket introduces its node by this. */
export interface Greeting {
  /** Never sent by a node with a secret, whose proof covers the name instead. */
  readonly cluster?: string;
  readonly id: string;
  readonly instance: string;
  /** Members that share a secret make one for each socket and put it into their proofs, which so count only there. */
  readonly nonce?: string;
}

/** Code and reason with which this end closes the socket. */
export type Refusal = readonly [code: number, reason: string];

/** The first messages on a socket, by which both ends learn who the other one is before it is a link. */
export class Handshake {
  /** The other end, once the socket is a link. */
  met: Greeting | null = null;
  readonly #own: Greeting;
  readonly #secret: SharedSecret | undefined;
  readonly #hasDialled: boolean;
  readonly #send: (message: string | Uint8Array) => void;
  #other: Greeting | null = null;

  constructor(parts: {
    readonly own: Greeting;
    readonly secret: SharedSecret | undefined;
    readonly hasDialled: boolean;
    readonly send: (message: string | Uint8Array) => void;
  }) {
    this.#own = parts.secret ? { ...parts.own, nonce: createSecret() } : parts.own;
    this.#secret = parts.secret;
    this.#hasDialled = parts.hasDialled;
    this.#send = parts.send;
  }

  greet(): void {
    const cluster = this.#secret ? undefined : this.#own.cluster;
    this.#send(JSON.stringify({ v: VERSION, ...this.#own, cluster }));
  }

  /** Takes the next message of the other end. Gives the reason why it cannot become a link, or `null`. */
  hear(data: unknown): Refusal | null {
    if (this.#other) return this.#judge(data, this.#other);
    const other = readGreeting(data);
    if (!other) return [CLOSE.malformed, 'no greeting'];
    if (!other.nonce !== !this.#own.nonce) return UNPROVED;
    // With a secret, a distinct refusal would let an unauthenticated client test guesses at the name.
    if (!this.#secret && other.cluster !== this.#own.cluster)
      return [CLOSE.otherCluster, 'another cluster'];
    // The address may lead back to the node that dials it.
    if (other.instance === this.#own.instance) return [CLOSE.itself, 'itself'];
    this.#other = other;
    if (this.#hasDialled) this.greet();
    if (this.#secret) this.#send(this.#secret.prove(...this.#parts(this.#own, other)));
    else this.met = other;
    return null;
  }

  #judge(data: unknown, other: Greeting): Refusal | null {
    const proof = data instanceof ArrayBuffer ? new Uint8Array(data) : new Uint8Array();
    if (!this.#secret?.isProof(proof, ...this.#parts(other, this.#own))) return UNPROVED;
    this.met = other;
    return null;
  }

  /**
   * The sender of a proof puts these parts into it. Its own names come first, so that the receiver cannot send the
   * proof back. It also says whether it has dialled, because a stranger could else dial two members that listen,
   * and pass on the proof of each to the other.
   */
  #parts(sender: Greeting, receiver: Greeting): string[] {
    const { cluster = '' } = this.#own;
    const { id, instance, nonce = '' } = sender;
    const role = (sender === this.#own) === this.#hasDialled ? 'dialler' : 'listener';
    return ['socket', role, cluster, id, instance, nonce, receiver.instance, receiver.nonce ?? ''];
  }
}

/** The greeting in the first message of the other end; `null` when it is none. */
function readGreeting(data: unknown): Greeting | null {
  if (typeof data !== 'string' || data.length > MAX_GREETING_LENGTH) return null;
  try {
    const { v, cluster, id, instance, nonce } = Object(JSON.parse(data));
    if (v !== VERSION || ![id, instance, nonce ?? cluster].every(isName)) return null;
    return { cluster, id, instance, nonce };
  } catch {
    return null;
  }
}

const VERSION = 1;
/** Four names of 128 bytes each, of which JSON may write every one as six characters. */
const MAX_GREETING_LENGTH = 4096;

const UNPROVED: Refusal = [CLOSE.unproved, 'another secret or cluster'];
