import { SharedSecret } from '../../packages/core/dist/transport/proof.js';
import { PrivateRoom } from '../../packages/webrtc/dist/private-room.js';
import { description } from './descriptions.mjs';

const PAIRS = 64;
const room = new PrivateRoom(new SharedSecret('a secret that both ends know'), 'bench');

/** Fuzzes the authentication proof that starts a private data channel. */
export class ProofTarget {
  name = 'proofs';
  #dice;
  #pairs;
  #pair;

  constructor(dice) {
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
    const at = this.#pairs.indexOf(this.#pair);
    return this.#pairs[(at + 1 + this.#dice.below(PAIRS - 1)) % PAIRS].valid;
  }

  encode(end) {
    return bind(end).takeProof();
  }

  receive(bytes) {
    return this.#pair.binding.isProof(bytes) ? 'proof' : null;
  }
}

function bind({ self, other, own, theirs }) {
  const binding = room.bind(self, other);
  binding.described('own', own);
  binding.described('other', theirs);
  return binding;
}
