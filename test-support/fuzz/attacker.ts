import type { Dice } from './dice.ts';
import { FIELD_EDITS } from './fields.ts';

/** A generator of valid messages. */
export interface Source<Message extends object> {
  /** Whether `encode()` takes any JSON, so that fields can be added, removed and changed. */
  readonly isJson?: boolean;
  make(): Message;
  /** Returns a second valid message, to swap fields with `first`. */
  another(first: Message): Message;
  encode(message: Message): Uint8Array;
}

/** A parser of remote input, with a generator of valid messages for it. */
export interface Target<Message extends object> extends Source<Message> {
  /** The message types that a run must get accepted. */
  readonly types: readonly string[];
  /** Returns the message's type if it was accepted, or `null`. Throwing fails the test. */
  receive(bytes: Uint8Array): string | null;
  /** Lets everything expire that should, before the heap is measured. */
  rest?(): void;
}

/** How many past messages are kept for replay. */
const REMEMBERED = 256;
const MAX_NOISE_BYTES = 200;

/** Mutates a target's valid messages. */
export class Attacker<Message extends object> {
  readonly #dice: Dice;
  readonly #target: Source<Message>;
  #past: Uint8Array[] = [];

  constructor(dice: Dice, target: Source<Message>) {
    this.#dice = dice;
    this.#target = target;
  }

  /** Returns the next message and the mutation applied to it. */
  next(): { kind: string; bytes: Uint8Array } {
    if (this.#target.isJson && !this.#dice.once(4)) return this.#editFields();
    const [kind, mutate] = this.#dice.pick(KINDS);
    const valid = this.#target.make();
    const bytes = mutate(this.#target.encode(valid), {
      dice: this.#dice,
      past: this.#past,
      swapped: () => this.#target.encode(this.#swap(valid, this.#target.another(valid))),
    });
    const isFull = this.#past.length === REMEMBERED;
    this.#past[isFull ? this.#dice.below(REMEMBERED) : this.#past.length] = bytes;
    return { kind, bytes };
  }

  /** Clears the replay buffer so that heap measurements exclude it. */
  forget(): void {
    this.#past = [];
  }

  #editFields(): { kind: string; bytes: Uint8Array } {
    const [kind, edit] = this.#dice.pick(Object.entries(FIELD_EDITS));
    const message = structuredClone(this.#target.make());
    edit(message, structuredClone(this.#target.another(message)), this.#dice);
    return { kind, bytes: this.#target.encode(message) };
  }

  /** Copies `message`, replacing one field, possibly nested, with the one from `other`. */
  #swap<Value extends object>(message: Value, other: Value): Value {
    const shared = Object.keys(other).filter((key) => key in message);
    if (shared.length === 0) return message;
    const name = this.#dice.pick(shared) as keyof Value;
    const [ours, theirs] = [message[name], other[name]];
    const isDeeper = isObject(ours) && isObject(theirs) && !this.#dice.once(3);
    return { ...message, [name]: isDeeper ? this.#swap<object>(ours, theirs) : theirs };
  }
}

const isObject = (value: unknown): value is object =>
  value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;

type Mutation = (
  bytes: Uint8Array,
  context: { dice: Dice; past: readonly Uint8Array[]; swapped: () => Uint8Array },
) => Uint8Array;

const MUTATIONS: Record<string, Mutation> = {
  unchanged: (bytes) => bytes,
  'bits flipped': (bytes, { dice }) => {
    const flipped = Uint8Array.from(bytes);
    // An odd number of flips cannot cancel out.
    for (let left = dice.pick([1, 3]); left > 0; left -= 1) {
      const at = dice.below(bytes.length);
      flipped[at] = Number(flipped[at]) ^ (1 << dice.below(8));
    }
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
  /** In a binary format, this is how a later release adds a field. */
  'bytes appended': (bytes, { dice }) => joined(bytes, dice.bytes(1 + dice.below(MAX_NOISE_BYTES))),
  'fields swapped': (_, { swapped }) => swapped(),
  replayed: (bytes, { dice, past }) => (past.length > 0 ? dice.pick(past) : bytes),
  noise: (_, { dice }) => dice.bytes(dice.below(MAX_NOISE_BYTES)),
};

/** Each mutation is equally likely. */
const KINDS = Object.entries(MUTATIONS);

/** Returns a random nonempty range. */
function piece({ length }: Uint8Array, dice: Dice): [start: number, end: number] {
  const start = dice.below(length);
  return [start, start + 1 + dice.below(length - start)];
}

function joined(head: Uint8Array, tail: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(head.length + tail.length);
  bytes.set(head);
  bytes.set(tail, head.length);
  return bytes;
}
