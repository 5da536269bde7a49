import { test } from 'vitest';
import type { Target } from '../../../../test-support/fuzz/attacker.ts';
import type { Dice } from '../../../../test-support/fuzz/dice.ts';
import { fuzz } from '../../../../test-support/fuzz/fuzz.ts';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import { type Introduction, parseIntroduction } from '../../src/introduction.ts';
import { PrivateRoom } from '../../src/private-room.ts';
import { encodeSignal, parseSignal, type Signal } from '../../src/signal.ts';
import { candidate, description } from './descriptions.ts';

/** 24 random bytes, as base64. */
const NONCE_LETTERS = 32;
const SEALED = 256;
const TYPES = ['offer', 'answer', 'ice', 'call', 'introduction'];

type Plain = Signal | Introduction;
type Sealed = { nonce: string; rest: string };

const room = new PrivateRoom(new SharedSecret('a secret that all nodes of the room know'), 'fuzz');

/** Encodes a signal or an introduction. */
function textOf(message: Plain): string {
  return 'kind' in message ? encodeSignal(message) : JSON.stringify(message);
}

function make(dice: Dice): Plain {
  const [from, to] = [`instance-${dice.below(9)}`, `instance-${dice.below(9)}`];
  const header = { attempt: dice.below(1e6), from, to, seq: dice.below(20) };
  const candidates = Array.from({ length: 1 + dice.below(4) }, () => candidate(dice));
  return dice.pick<Plain>([
    { ...header, kind: dice.pick(['offer', 'answer']), sdp: description(dice) },
    { ...header, kind: 'ice', candidates },
    { ...header, kind: 'call' },
    { id: from, instance: to, startedAt: dice.below(1e9) },
  ]);
}

/** Parses decrypted text as a node would. Returns the message kind, or `null`. */
function kindOf(text: string): string | null {
  return parseSignal(text)?.kind ?? (parseIntroduction(text) ? 'introduction' : null);
}

/** Models an attacker without the secret, who mutates ciphertext. */
class SealedTarget implements Target<Sealed> {
  readonly types = TYPES;
  readonly #dice: Dice;
  /** The original plaintexts. */
  readonly #texts: Set<string>;
  readonly #sealed: string[];

  constructor(dice: Dice) {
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

  encode({ nonce, rest }: Sealed) {
    return Buffer.from(nonce + rest);
  }

  /** Every mutation must be detected unless it is inert, like one to unused base64 bits. */
  receive(bytes: Uint8Array): string | null {
    const text = room.unseal(Buffer.from(bytes).toString());
    if (text === null) return null;
    if (!this.#texts.has(text)) throw new Error('A changed signal was unsealed.');
    return kindOf(text);
  }
}

/** Models an attacker with the secret, who mutates plaintext before encrypting it. */
class InsiderTarget implements Target<Plain> {
  readonly types = TYPES;
  readonly #dice: Dice;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  make() {
    return make(this.#dice);
  }

  another() {
    return this.make();
  }

  encode(message: Plain) {
    return Buffer.from(textOf(message));
  }

  receive(bytes: Uint8Array): string | null {
    return kindOf(room.unseal(room.seal(Buffer.from(bytes).toString())) ?? '');
  }
}

test('a private room unseals no changed signal, and neither throws nor leaks', () =>
  fuzz((dice) => new SealedTarget(dice), 2_500));

test('the signal parsers neither throw nor leak under messages from an insider', () =>
  fuzz((dice) => new InsiderTarget(dice), 2_500));
