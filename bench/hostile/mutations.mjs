/** Messages that an attacker remembers, to send them again. */
const REMEMBERED = 256;
const MAX_NOISE_BYTES = 200;

/** Makes hostile messages of the valid ones of a target. */
export class Attacker {
  #dice;
  #target;
  #past = [];

  constructor(dice, target) {
    this.#dice = dice;
    this.#target = target;
  }

  /** Bytes, and what was done to them. */
  next() {
    const kind = this.#dice.pick(KINDS);
    const valid = this.#target.make();
    const bytes = MUTATIONS[kind](this.#target.encode(valid), {
      dice: this.#dice,
      past: this.#past,
      swapped: () => this.#target.encode(this.#swap(valid, this.#target.another(valid))),
    });
    const isFull = this.#past.length === REMEMBERED;
    this.#past[isFull ? this.#dice.below(REMEMBERED) : this.#past.length] = bytes;
    return { kind, bytes };
  }

  /** A measure of the heap must not count what the attacker remembers. */
  forget() {
    this.#past = [];
  }

  /** A copy with a field of another valid message; often a field of a field. */
  #swap(message, other) {
    const name = this.#dice.pick(Object.keys(other).filter((key) => key in message));
    if (name === undefined) return message;
    const [ours, theirs] = [message[name], other[name]];
    const isDeeper = isObject(ours) && isObject(theirs) && !this.#dice.once(3);
    return { ...message, [name]: isDeeper ? this.#swap(ours, theirs) : theirs };
  }
}

const isObject = (value) => value !== null && Object.getPrototypeOf(value) === Object.prototype;

const MUTATIONS = {
  'as they are': (bytes) => bytes,
  'bits flipped': (bytes, { dice }) => {
    const flipped = Uint8Array.from(bytes);
    // An odd number of flips never gives the same bytes again.
    for (let left = dice.pick([1, 3]); left > 0; left -= 1)
      flipped[dice.below(bytes.length)] ^= 1 << dice.below(8);
    return flipped;
  },
  cut: (bytes, { dice }) => {
    const [start, end] = piece(bytes, dice);
    return joined(bytes.subarray(0, start), bytes.subarray(end));
  },
  'a piece doubled': (bytes, { dice }) => {
    const [start, end] = piece(bytes, dice);
    return joined(bytes.subarray(0, end), bytes.subarray(start));
  },
  'fields swapped': (_, { swapped }) => swapped(),
  'sent again': (bytes, { dice, past }) => dice.pick(past) ?? bytes,
  noise: (_, { dice }) => dice.bytes(dice.below(MAX_NOISE_BYTES)),
};

/** The attacker changes valid messages in these ways, in each as often as in the others. */
export const KINDS = Object.keys(MUTATIONS);

/** Where a piece of at least one byte starts and ends. */
function piece({ length }, dice) {
  const start = dice.below(length);
  return [start, start + 1 + dice.below(length - start)];
}

function joined(head, tail) {
  const bytes = new Uint8Array(head.length + tail.length);
  bytes.set(head);
  bytes.set(tail, head.length);
  return bytes;
}
