import { compareText } from '../wire/record.ts';

/** The candidate properties available to a {@link Strategy}. */
export interface Candidate {
  readonly id: string;
  /** The node's start time in Unix milliseconds, or 0 if unknown. */
  readonly startedAt: number;
}

/** Ranks candidates for leadership. It must produce the same order on every member. */
export interface Strategy {
  /** Identifies the strategy. Nodes with different strategies reject each other. */
  readonly name: string;
  /** Returns a negative number if `a` ranks above `b`. Must define a total order. */
  compare(a: Candidate, b: Candidate): number;
  /** Whether a candidate takes over from a live, lower-ranked leader. @defaultValue false */
  readonly preempts?: boolean;
}

/**
 * Elects the longest-running node. This is the default strategy.
 *
 * The smallest `startedAt` wins, and ties go to the lowest id. An unknown start time (0) ranks
 * last.
 *
 * @returns A strategy that never preempts a live leader.
 * @example
 * const node = await join({ cluster: 'app', transport, election: oldestNode() });
 */
export function oldestNode(): Strategy {
  return { name: 'oldest-node', compare: (a, b) => age(a) - age(b) || compareText(a.id, b.id) };
}

/**
 * Elects the node with the highest id, like the bully algorithm. Ids are compared by UTF-16 code
 * unit.
 *
 * @returns A strategy that preempts a lower-ranked leader, unless that leader was chosen by
 * `transfer()`.
 * @example
 * const node = await join({ cluster: 'app', id: 'worker-2', transport, election: highestId() });
 */
export function highestId(): Strategy {
  return { name: 'highest-id', preempts: true, compare: (a, b) => compareText(b.id, a.id) };
}

/**
 * Negative if `a` is ahead of `b`. Orders by the epoch in which each last stepped down, then by
 * rank (E1).
 */
export function compareInQueue(a: Queued, b: Queued, strategy: Strategy): number {
  return a.yielded - b.yielded || strategy.compare(a, b);
}

type Queued = Candidate & { readonly yielded: number };

const age = (candidate: Candidate): number => candidate.startedAt || 2 ** 53;
