/** How failure is detected; all in milliseconds. */
export interface Detection {
  /** Between two pings of one link. */
  readonly heartbeatIntervalMs: number;
  /** From suspicion to eviction, and the longest that a silent leader keeps the lead. */
  readonly suspicionMs: number;
  /** From suspicion to loss of the lead when every expected watcher confirms. */
  readonly minLeaderSuspicionMs: number;
}

/** What the host tells a machine about its node. */
export interface NodeOptions {
  readonly cluster: string;
  readonly id: string;
  readonly instance: string;
  readonly startedAt: number;
  readonly meta?: unknown;
  /** Name of the election; nodes that differ in it refuse each other (E12). */
  readonly fingerprint: string;
  readonly detection: Detection;
  readonly joinGraceMs: number;
  /** This node may not lead until the host calls `setMinEpoch` (E14). */
  readonly isMinEpochPending: boolean;
  /** Whether the host has a store for this voter; the node does not vote until the host calls `restore`. */
  readonly hasStore?: boolean;
  readonly random: () => number;
  readonly now: number;
  /** Wall-clock milliseconds at `now`, by which this node judges whether an epoch is plausible (E11). */
  readonly wallNow: number;
}
