import type { Strategy } from '../strategy.ts';

/** Options for `quorum()`. Durations are in milliseconds. */
export interface QuorumOptions<Evidence = unknown> {
  /**
   * The ids of the initial voters, identical on every node. Each voter needs a `store` and a stable
   * `id`. After bootstrap, change the voters through `node.voters`.
   */
  readonly voters: readonly string[];
  /**
   * The order in which voters campaign. It does not affect how they vote.
   * @defaultValue `oldestNode()`
   */
  readonly rankBy?: Strategy;
  /**
   * Returns how up to date this node's application state is: a number, a string, or an array of
   * them compared element by element. Limited to 160 characters of JSON. Voters reject candidates
   * whose evidence is older than their own.
   */
  readonly evidence?: () => Evidence;
  /**
   * Returns a negative number if `a` is older than `b`.
   * @defaultValue ascending order of numbers and strings
   */
  readonly compareEvidence?: (a: Evidence, b: Evidence) => number;
  /**
   * How long a voter denies votes to other candidates after a heartbeat or a restart. It must be
   * the same on every voter, because the leader computes its lease from its own value.
   * @defaultValue 3000
   */
  readonly stickyMs?: number;
  /** The leader's heartbeat interval. @defaultValue 500, at most a sixth of `stickyMs` */
  readonly heartbeatMs?: number;
  /**
   * The minimum and maximum time without a heartbeat before the top-ranked voter campaigns. Must
   * exceed `stickyMs`.
   * @defaultValue `[stickyMs + 500, stickyMs + 800]`
   */
  readonly electionTimeoutMs?: readonly [number, number];
  /**
   * The extra campaign delay per rank. It is at least as long as two writes and a round trip have
   * recently taken, and at least 1200 while timers are throttled.
   * @defaultValue 400
   */
  readonly rankStepMs?: number;
  /**
   * Multiplies the random part of the election timeout after each failed campaign.
   * @defaultValue 1.5
   */
  readonly backoffFactor?: number;
  /**
   * Caps the random part of the election timeout, which grows by `backoffFactor` after each failed
   * campaign. A lower cap ends an outage sooner; a higher one makes split votes less likely.
   * @defaultValue 10 000
   */
  readonly maxBackoffMs?: number;
  /**
   * Whether a voter checks that it could win before it campaigns (Raft's pre-vote). This keeps a
   * reconnecting voter from deposing a healthy leader. Without it, a voter that can send but not
   * receive can also delay a failover by about 20 s, because the others keep voting for it.
   * @defaultValue true
   */
  readonly preVote?: boolean;
  /**
   * The leader removes a voter that is no longer a member and has been silent for this long, and
   * adds it back if it returns. `null` disables automatic removal.
   * @defaultValue 12 000
   */
  readonly removeAfterMs?: number | null;
  /** Removing silent voters never reduces the voter count below this. @defaultValue 3 */
  readonly minVoters?: number;
}

/** Validated options with defaults applied and `voters` sorted. */
export interface QuorumSettings extends Required<Omit<QuorumOptions, 'evidence'>> {
  /** `null` disables evidence checks. */
  readonly evidence: (() => unknown) | null;
  /** The lease duration, measured from sending a heartbeat that a majority acknowledges. */
  readonly leaseMs: number;
}
