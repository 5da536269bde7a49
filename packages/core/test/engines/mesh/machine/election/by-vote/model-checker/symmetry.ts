import type { Renaming } from './renaming.ts';

/** Applies a renaming to each interned part of a model state. */
export interface Renamed {
  state(number: number, renaming: Renaming): number;
  packet(number: number, renaming: Renaming): number;
  net(number: number, packet: (number: number) => number): number;
  history(number: number, renaming: Renaming): number;
}

/**
 * Symmetry reduction. All initial voters start alike, and names are only compared for equality or
 * sorted for a canonical form. Permuting names therefore preserves behavior, so the smallest
 * permutation of a state represents all of them.
 */
export class Symmetry {
  readonly #voters: number;
  readonly #views: readonly View[];
  readonly #best: Int32Array;

  constructor(voters: number, renamings: readonly Renaming[], renamed: Renamed) {
    this.#voters = voters;
    this.#views = renamings.map((renaming) => new View(renaming, renamed));
    this.#best = new Int32Array(voters + 2);
  }

  /** Replaces a state with its canonical representative, in place. */
  reduce(state: Int32Array): void {
    const best = this.#best;
    best.set(state);
    for (const view of this.#views) if (this.#isLess(view, state)) this.#take(view, state);
    state.set(best);
  }

  /** Returns the number of distinct permutations of a state, including itself. */
  weight(state: Int32Array): number {
    let idle = 1;
    for (const view of this.#views) if (this.#isSame(view, state)) idle += 1;
    return (this.#views.length + 1) / idle;
  }

  #isSame(view: View, state: Int32Array): boolean {
    for (let voter = 0; voter < this.#voters; voter += 1) {
      if (view.voter(state, voter) !== state[voter]) return false;
    }
    const [net, history] = state.subarray(this.#voters);
    return view.net(net as number) === net && view.history(history as number) === history;
  }

  #isLess(view: View, state: Int32Array): boolean {
    for (let voter = 0; voter < this.#voters; voter += 1) {
      const part = view.voter(state, voter);
      if (part !== this.#best[voter]) return part < (this.#best[voter] as number);
    }
    const net = view.net(state[this.#voters] as number);
    if (net !== this.#best[this.#voters]) return net < (this.#best[this.#voters] as number);
    const history = view.history(state[this.#voters + 1] as number);
    return history < (this.#best[this.#voters + 1] as number);
  }

  #take(view: View, state: Int32Array): void {
    for (let voter = 0; voter < this.#voters; voter += 1) {
      this.#best[voter] = view.voter(state, voter);
    }
    this.#best[this.#voters] = view.net(state[this.#voters] as number);
    this.#best[this.#voters + 1] = view.history(state[this.#voters + 1] as number);
  }
}

/** A memoized view of the model under one renaming. */
class View {
  readonly #bearers: readonly number[];
  readonly #state: (number: number) => number;
  readonly net: (number: number) => number;
  readonly history: (number: number) => number;

  constructor(renaming: Renaming, renamed: Renamed) {
    const packet = memoize((number) => renamed.packet(number, renaming));
    this.#bearers = renaming.bearers;
    this.#state = memoize((number) => renamed.state(number, renaming));
    this.net = memoize((number) => renamed.net(number, packet));
    this.history = memoize((number) => renamed.history(number, renaming));
  }

  voter(state: Int32Array, voter: number): number {
    return this.#state(state[this.#bearers[voter] as number] as number);
  }
}

/** Memoizes a function of small integers. */
function memoize(compute: (number: number) => number): (number: number) => number {
  const known: number[] = [];
  return (number) => {
    while (known.length <= number) known.push(UNKNOWN);
    if (known[number] === UNKNOWN) known[number] = compute(number);
    return known[number] as number;
  };
}

const UNKNOWN = -1;
