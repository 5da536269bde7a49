import { type Random, seededRandom } from '../../packages/core/src/testing/simulator/sim-random.ts';

/** Seeded random choices. */
export class Dice {
  readonly #next: Random;

  constructor(seed: number) {
    this.#next = seededRandom(seed, 0);
  }

  /** Returns an integer in [0, `count`). */
  below(count: number): number {
    return Math.floor(this.#next() * count);
  }

  /** `list` must not be empty. */
  pick<const Item>(list: readonly Item[]): Item {
    return list[this.below(list.length)] as Item;
  }

  /** Returns `true` with probability 1 / `count`. */
  once(count: number): boolean {
    return this.below(count) === 0;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.below(256));
  }
}
