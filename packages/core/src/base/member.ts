/** A member as this node sees it. Frozen; a new object replaces it when anything changes. */
export interface Member {
  readonly id: string;
  /** Random uid of this start of the node: a restart under the same id is another instance. */
  readonly instance: string;
  /** Grows each time the member must re-announce itself. */
  readonly incarnation: number;
  /** Wall-clock milliseconds of its start, for seniority only; 0 = unstamped. */
  readonly startedAt: number;
  /** `suspect`: this node does not hear the member, but has not removed it. Other nodes may still hear it. */
  readonly status: 'alive' | 'suspect';
  /** How this node reaches it. */
  readonly link: 'self' | 'direct' | 'relayed';
  readonly visibility: 'visible' | 'hidden';
  /** Whether it may lead. */
  readonly candidate: boolean;
  /** What the member's application says of itself: JSON, 1 KiB at most. */
  readonly meta?: unknown;
}

/** Describes one side of a network partition. Both numbers range from 0 to 2^53 - 1 and are rounded down. */
export interface Tiebreak {
  /** How many nodes the application's data covers. The larger count wins. */
  readonly nodeCount: number;
  /** When that data was created, such as a stored `Date.now()`. At equal counts, the older side wins. */
  readonly createdAt: number;
}

/** Largest `meta` of a member. */
export const MAX_META_BYTES = 1024;
