/** How many past messages are kept for replay. */
const REMEMBERED = 256;
const MAX_NOISE_BYTES = 200;

/** Mutates a target's valid messages. */
export class Attacker {
  #dice;
  #target;
  #past = [];

  constructor(dice, target) {
    this.#dice = dice;
    this.#target = target;
  }

  /** Returns the next message and the mutation applied to it. */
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

  /** Clears the replay buffer so that heap measurements exclude it. */
  forget() {
    this.#past = [];
  }

  /** Copies `message`, replacing one field, possibly nested, with the one from `other`. */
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
  unchanged: (bytes) => bytes,
  'bits flipped': (bytes, { dice }) => {
    const flipped = Uint8Array.from(bytes);
    // An odd number of flips cannot cancel out.
    for (let left = dice.pick([1, 3]); left > 0; left -= 1)
      flipped[dice.below(bytes.length)] ^= 1 << dice.below(8);
    return flipped;
  },
  cut: (bytes, { dice }) => {
    const [start, end] = piece(bytes, dice);
    return joined(bytes.subarray(0, start), bytes.subarray(end));
  },
  'range duplicated': (bytes, { dice }) => {
    const [start, end] = piece(bytes, dice);
    return joined(bytes.subarray(0, end), bytes.subarray(start));
  },
  'fields swapped': (_, { swapped }) => swapped(),
  replayed: (bytes, { dice, past }) => dice.pick(past) ?? bytes,
  noise: (_, { dice }) => dice.bytes(dice.below(MAX_NOISE_BYTES)),
};

/** The mutation names. Each is equally likely. */
export const KINDS = Object.keys(MUTATIONS);

/** Returns a random nonempty range. */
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
