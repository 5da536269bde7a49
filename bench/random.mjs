/** Mulberry32, a seeded pseudorandom number generator. */
export function generator(seed) {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Seeded random choices. */
export class Dice {
  #next;

  constructor(seed) {
    this.#next = generator(seed);
  }

  /** Returns an integer in [0, `count`). */
  below(count) {
    return Math.floor(this.#next() * count);
  }

  pick(list) {
    return list[this.below(list.length)];
  }

  /** Returns `true` with probability 1 / `count`. */
  once(count) {
    return this.below(count) === 0;
  }

  bytes(length) {
    return Uint8Array.from({ length }, () => this.below(256));
  }
}
