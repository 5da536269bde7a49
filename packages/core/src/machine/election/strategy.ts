import { compareText } from '../wire/record.ts';

/** A strategy knows this of each candidate. */
export interface Candidate {
  readonly id: string;
  /** Wall-clock milliseconds of the start; 0 = unstamped. */
  readonly startedAt: number;
}

/** A rule by which all members order the living candidates alike: the first one leads next. */
export interface Strategy {
  /** Part of the fingerprint: nodes with different rules refuse each other (E12). */
  readonly name: string;
  /** Negative when `a` ranks above `b`. A total order. */
  compare(a: Candidate, b: Candidate): number;
  /** Whether a candidate takes the lead from a living leader that ranks below it. @defaultValue false */
  readonly preempts?: boolean;
}

/**
 * The longest-serving node leads: smallest `startedAt`, an unstamped one (0) last, ties to the
 * lowest id. The default.
 */
export function oldestNode(): Strategy {
  return { name: 'oldest-node', compare: (a, b) => age(a) - age(b) || compareText(a.id, b.id) };
}

/**
 * The node with the largest id leads; ids are compared by code units. A leader that was given its lead by
 * `transfer()` keeps it.
 */
export function highestId(): Strategy {
  return { name: 'highest-id', preempts: true, compare: (a, b) => compareText(b.id, a.id) };
}

/** Negative when `a` leads before `b`: by the epoch in which each last gave up a lead, then by rank (E1). */
export function compareInQueue(a: Queued, b: Queued, strategy: Strategy): number {
  return a.yielded - b.yielded || strategy.compare(a, b);
}

type Queued = Candidate & { readonly yielded: number };

const age = (candidate: Candidate): number => candidate.startedAt || 2 ** 53;
