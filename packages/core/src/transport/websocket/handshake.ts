import { isName } from '../../base/validation.ts';
import type { SharedSecret } from '../proof.ts';
import { createSecret } from '../secret.ts';
import { CLOSE } from './socket.ts';

/** The first message from each end, which identifies its node. */
export interface Greeting {
  /** Never sent by a node with a secret, whose proof covers the name instead. */
  readonly cluster?: string;
  readonly id: string;
  readonly instance: string;
  /** Only sent with a secret. Binds the proofs to this socket, which prevents replay. */
  readonly nonce?: string;
  /** Only sent by a room's server. With it, a page can later show that it has been in the room. */
  readonly pass?: string | undefined;
}

/** A WebSocket close code and reason. */
export type Refusal = readonly [code: number, reason: string];

/**
 * Identifies the peer, and authenticates it if there is a secret, before a socket becomes a link.
 */
export class Handshake {
  /** The peer's greeting, once the handshake has succeeded. */
  peer: Greeting | null = null;
  readonly #own: Greeting;
  readonly #secret: SharedSecret | undefined;
  readonly #isDialer: boolean;
  readonly #send: (message: string | Uint8Array) => void;
  #other: Greeting | null = null;

  constructor(parts: {
    readonly own: Greeting;
    readonly secret: SharedSecret | undefined;
    readonly isDialer: boolean;
    readonly send: (message: string | Uint8Array) => void;
  }) {
    this.#own = parts.secret ? { ...parts.own, nonce: createSecret() } : parts.own;
    this.#secret = parts.secret;
    this.#isDialer = parts.isDialer;
    this.#send = parts.send;
  }

  greet(): void {
    const cluster = this.#secret ? undefined : this.#own.cluster;
    this.#send(JSON.stringify({ v: VERSION, ...this.#own, cluster }));
  }

  /** Handles the peer's next message. Returns a refusal if the handshake has failed. */
  receive(data: unknown): Refusal | null {
    if (this.#other) return this.#verifyProof(data, this.#other);

    const other = readGreeting(data);
    if (!other) return [CLOSE.malformed, 'no greeting'];
    if (!other.nonce !== !this.#own.nonce) return UNAUTHENTICATED;
    // With a secret, a distinct refusal would let an unauthenticated client test guesses at the
    // name.
    if (!this.#secret && other.cluster !== this.#own.cluster) {
      return [CLOSE.otherCluster, 'another cluster'];
    }
    // The URL may point back to this node.
    if (other.instance === this.#own.instance) return [CLOSE.itself, 'itself'];

    this.#other = other;
    if (this.#isDialer) this.greet();
    if (this.#secret) this.#send(this.#secret.prove(...this.#parts(this.#own, other)));
    else this.peer = other;
    return null;
  }

  #verifyProof(data: unknown, other: Greeting): Refusal | null {
    const proof = data instanceof ArrayBuffer ? new Uint8Array(data) : new Uint8Array();
    if (!this.#secret?.isProof(proof, ...this.#parts(other, this.#own))) return UNAUTHENTICATED;
    this.peer = other;
    return null;
  }

  /**
   * Lists the fields that a proof covers. The sender comes first, which prevents reflection. The
   * role prevents an attacker from dialing two listeners and relaying each one's proof to the
   * other.
   */
  #parts(sender: Greeting, receiver: Greeting): string[] {
    const { cluster = '' } = this.#own;
    const { id, instance, nonce = '' } = sender;
    const role = (sender === this.#own) === this.#isDialer ? 'dialler' : 'listener';
    return ['socket', role, cluster, id, instance, nonce, receiver.instance, receiver.nonce ?? ''];
  }
}

/** Returns `null` if the message is not a valid greeting. */
function readGreeting(data: unknown): Greeting | null {
  if (typeof data !== 'string' || data.length > MAX_GREETING_LENGTH) return null;
  try {
    const { v, cluster, id, instance, nonce, pass } = Object(JSON.parse(data));
    if (v !== VERSION || ![id, instance, nonce ?? cluster].every(isName)) return null;
    return { cluster, id, instance, nonce, ...(isName(pass) && { pass }) };
  } catch {
    // Text that is not JSON fails the handshake like any other invalid greeting.
    return null;
  }
}

const VERSION = 1;
/** Fits four 128-byte names, even if JSON escapes every byte as six characters. */
const MAX_GREETING_LENGTH = 4096;

const UNAUTHENTICATED: Refusal = [CLOSE.unauthenticated, 'another secret or cluster'];
