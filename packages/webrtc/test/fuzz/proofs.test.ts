import { test } from 'vitest';
import type { Target } from '../../../../test-support/fuzz/attacker.ts';
import type { Dice } from '../../../../test-support/fuzz/dice.ts';
import { fuzz } from '../../../../test-support/fuzz/fuzz.ts';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import { PrivateRoom } from '../../src/private-room.ts';
import { description } from './descriptions.ts';

const PAIRS = 64;
const room = new PrivateRoom(new SharedSecret('a secret that both ends know'), 'fuzz');

/** One end of a link: the two instances and their session descriptions. */
type End = Record<'self' | 'other' | 'own' | 'theirs', string>;

interface Pair {
  readonly binding: ReturnType<typeof bind>;
  /** The end whose proof `binding` accepts. */
  readonly valid: End;
}

/** Fuzzes the authentication proof that starts a private data channel. */
class ProofTarget implements Target<End> {
  readonly types = ['proof'];
  readonly #dice: Dice;
  readonly #pairs: Pair[];
  #pair!: Pair;

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#pairs = Array.from({ length: PAIRS }, (_, at) => {
      const [self, other] = [`a-${at}`, `b-${at}`];
      const [own, theirs] = [description(dice), description(dice)];
      const binding = bind({ self, other, own, theirs });
      return { binding, valid: { self: other, other: self, own: theirs, theirs: own } };
    });
  }

  make() {
    this.#pair = this.#dice.pick(this.#pairs);
    return this.#pair.valid;
  }

  another() {
    return this.#dice.pick(this.#pairs).valid;
  }

  encode(end: End) {
    return bind(end).takeProof() as Uint8Array;
  }

  receive(bytes: Uint8Array): string | null {
    if (!this.#pair.binding.isProof(bytes)) return null;
    if (Buffer.compare(bytes, this.encode(this.#pair.valid)) !== 0)
      throw new Error('A changed proof was accepted.');
    return 'proof';
  }
}

function bind({ self, other, own, theirs }: End) {
  const binding = room.bind(self, other);
  binding.described('own', own);
  binding.described('other', theirs);
  return binding;
}

test('a private link accepts no changed proof, and neither throws nor leaks', () =>
  fuzz((dice) => new ProofTarget(dice), 5_000));
