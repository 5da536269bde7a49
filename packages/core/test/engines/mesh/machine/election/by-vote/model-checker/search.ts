import { StateSet } from './state-set.ts';
import type { World } from './world.ts';

/** One step of a trace. */
export interface Step {
  readonly actor: number;
  readonly input: number;
  readonly state: Int32Array;
}

export interface Finding {
  readonly violation: string;
  readonly steps: readonly Step[];
}

export interface Result {
  /** Distinct states after symmetry reduction. */
  readonly states: number;
  /** Distinct states before symmetry reduction. */
  readonly named: number;
  /** The distance to the farthest state. */
  readonly depth: number;
  readonly transitions: number;
  /** Whether every reachable state was visited without a violation. */
  readonly isExhausted: boolean;
  /** The shortest counterexample, or `null`. */
  readonly finding: Finding | null;
}

export interface SearchOptions {
  /** @defaultValue no limit */
  readonly maxStates?: number;
  /** Called for each state. The array is reused, so copy it to keep it. */
  readonly onVisit?: (state: Int32Array) => void;
}

/** Searches reachable states breadth-first until an invariant is violated. */
export function search(world: World, options: SearchOptions = {}): Result {
  const { maxStates = Number.POSITIVE_INFINITY, onVisit } = options;
  const known = new StateSet(world.initial.length);
  known.add(world.initial, -1);
  const state = new Int32Array(world.initial.length);
  const least = new Int32Array(world.initial.length);
  let [at, depth, levelEnd, named, transitions, isSound] = [0, 0, 1, 1, 0, true];
  for (; at < known.size && isSound && known.size < maxStates; at += 1) {
    if (at === levelEnd) {
      depth += 1;
      levelEnd = known.size;
    }
    known.read(at, state);
    onVisit?.(state);
    world.forEachNext(state, (next, _actor, _input, violation) => {
      transitions += 1;
      if (violation !== null) isSound = false;
      least.set(next);
      world.reduce(least);
      if (known.add(least, at)) named += world.weight(least);
    });
  }
  const isExhausted = at === known.size && isSound;
  const finding = isSound ? null : findingAt(world, known, at - 1);
  return { states: known.size, named, depth, transitions, isExhausted, finding };
}

/** Reconstructs the path to a violation. */
function findingAt(world: World, known: StateSet, last: number): Finding {
  const way: number[] = [];
  for (let number = last; number > 0; number = known.parent(number)) way.unshift(number);
  const steps: Step[] = [];
  const least = new Int32Array(world.initial.length);
  let state = world.initial;
  for (const number of way) {
    known.read(number, least);
    const step = stepTo(world, state, least);
    steps.push(step);
    state = step.state;
  }
  let finding: Finding | null = null;
  world.forEachNext(state, (next, actor, input, violation) => {
    if (violation === null) return;
    finding ??= { violation, steps: [...steps, { actor, input, state: next.slice() }] };
  });
  if (!finding) throw new Error('could not reproduce the violation');
  return finding;
}

/** Recomputes a step, because the search stores only canonical states and not their inputs. */
function stepTo(world: World, before: Int32Array, least: Int32Array): Step {
  let step: Step | null = null;
  world.forEachNext(before, (next, actor, input) => {
    const reduced = next.slice();
    world.reduce(reduced);
    const isIt = reduced.every((part, index) => part === least[index]);
    if (isIt) step ??= { actor, input, state: next.slice() };
  });
  if (!step) throw new Error('a state of the trace does not follow from the one before');
  return step;
}
