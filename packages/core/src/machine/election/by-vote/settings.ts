import type { Strategy } from '../strategy.ts';

/** Options of `quorum()`; durations in milliseconds. */
export interface QuorumOptions<Evidence = unknown> {
  /**
   * Ids of the first voters; all nodes must name the same ones. A node votes only with a `store` and an `id`
   * of its own. Later only `node.voters` and the leader change who votes.
   */
  readonly voters: readonly string[];
  /** Which voter stands first when nobody leads; its rank wins it no votes. @defaultValue `oldestNode()` */
  readonly rankBy?: Strategy;
  /**
   * How recent this node's copy of the application's state is, as JSON of at most 160 characters: a
   * number, a text, or an array of them, compared in order. Nobody votes for a node that is behind.
   */
  readonly evidence?: () => Evidence;
  /** Negative when `a` is older than `b`. @defaultValue numbers and texts in their order */
  readonly compareEvidence?: (a: Evidence, b: Evidence) => number;
  /**
   * A voter that has heard a leader elects no other for so long, and one that starts again is silent
   * for so long. @defaultValue 3000
   */
  readonly stickyMs?: number;
  /** Between two beats of the leader. @defaultValue 500, at most a sixth of `stickyMs` */
  readonly heartbeatMs?: number;
  /**
   * Shortest and longest silence of a leader until the first in rank stands; above `stickyMs`.
   * @defaultValue `[stickyMs + 500, stickyMs + 800]`
   */
  readonly electionTimeoutMs?: readonly [number, number];
  /** How much later each next in rank stands; 1200 on timers of a second. @defaultValue 400 */
  readonly rankStepMs?: number;
  /** By how much the random part of the timeout grows with each failure. @defaultValue 1.5 */
  readonly backoffFactor?: number;
  /**
   * Caps the random part of the election timeout, which grows by `backoffFactor` after each failed campaign.
   * A lower cap ends an outage sooner; a higher one makes split votes less likely. @defaultValue 10 000
   */
  readonly maxBackoffMs?: number;
  /** Whether a node asks if it would be elected before it stands. @defaultValue true */
  readonly preVote?: boolean;
  /**
   * The leader removes a voter that is out of the roster and has been silent for so long; `null`: never. When
   * that voter is back, the application has to add it again. @defaultValue 12 000
   */
  readonly removeAfterMs?: number | null;
  /** With so many voters or fewer, the leader removes none for its silence. @defaultValue 3 */
  readonly minVoters?: number;
}

/** The options, checked, with every default filled in, and the ids of the first voters in order. */
export interface QuorumSettings extends Required<Omit<QuorumOptions, 'evidence'>> {
  /** `null`: no evidence is compared. */
  readonly evidence: (() => unknown) | null;
  /** How long a term is valid after the last beat that a majority has acknowledged, from when it was sent. */
  readonly leaseMs: number;
}
