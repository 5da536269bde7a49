import { SharedSecret } from '../../packages/core/dist/transport/proof.js';
import { parseIntroduction } from '../../packages/webrtc/dist/introduction.js';
import { PrivateRoom } from '../../packages/webrtc/dist/private-room.js';
import { encodeSignal, parseSignal } from '../../packages/webrtc/dist/signal.js';
import { candidate, description } from './descriptions.mjs';

/** 24 random bytes, as base64. */
const NONCE_LETTERS = 32;
const SEALED = 256;

const room = new PrivateRoom(new SharedSecret('a secret that all nodes of the room know'), 'bench');

/** Encodes a signal or an introduction. */
function textOf(message) {
  return 'kind' in message ? encodeSignal(message) : JSON.stringify(message);
}

function make(dice) {
  const [from, to] = [`instance-${dice.below(9)}`, `instance-${dice.below(9)}`];
  const header = { attempt: dice.below(1e6), from, to, seq: dice.below(20) };
  const candidates = Array.from({ length: 1 + dice.below(4) }, () => candidate(dice));
  return dice.pick([
    { ...header, kind: dice.pick(['offer', 'answer']), sdp: description(dice) },
    { ...header, kind: 'ice', candidates },
    { ...header, kind: 'call' },
    { id: from, instance: to },
  ]);
}

/** Parses decrypted text as a node would. Returns the message kind, or `null`. */
function kindOf(text) {
  return parseSignal(text)?.kind ?? (parseIntroduction(text) ? 'introduction' : null);
}

/** Models an attacker without the secret, who mutates ciphertext. */
export class SealedTarget {
  name = 'signals, sealed, then changed';
  #dice;
  /** The original plaintexts. */
  #texts;
  #sealed;

  constructor(dice) {
    this.#dice = dice;
    const texts = Array.from({ length: SEALED }, () => textOf(make(dice)));
    this.#texts = new Set(texts);
    this.#sealed = texts.map((text) => room.seal(text));
  }

  make() {
    const sealed = this.#dice.pick(this.#sealed);
    return { nonce: sealed.slice(0, NONCE_LETTERS), rest: sealed.slice(NONCE_LETTERS) };
  }

  another() {
    return this.make();
  }

  encode({ nonce, rest }) {
    return Buffer.from(nonce + rest);
  }

  /** Every mutation must be detected unless it is inert, like one to unused base64 bits. */
  receive(bytes) {
    const text = room.unseal(Buffer.from(bytes).toString());
    if (text === null) return null;
    if (!this.#texts.has(text)) throw new Error('A changed signal was unsealed.');
    return kindOf(text);
  }
}

/** Models an attacker with the secret, who mutates plaintext before encrypting it. */
export class InsiderTarget {
  name = 'signals, changed, then sealed';
  #dice;

  constructor(dice) {
    this.#dice = dice;
  }

  make() {
    return make(this.#dice);
  }

  another() {
    return this.make();
  }

  encode(message) {
    return Buffer.from(textOf(message));
  }

  receive(bytes) {
    return kindOf(room.unseal(room.seal(Buffer.from(bytes).toString())));
  }
}
