import type { JobStatus, Tiebreak } from '../../../../base/member.ts';

/** Bounds the roster that a hostile peer can fill (M11), and therefore the size of a side. */
export const MAX_MEMBERS = 1024;
/** A mixing constant from MurmurHash3. */
const FACTOR = 0x85ebca6b;

/**
 * The gossiped state of one member instance. As in SWIM, only that instance raises its incarnation.
 */
export interface MemberRecord extends Weight, JobStatus {
  readonly id: string;
  readonly instance: string;
  /**
   * The logical join order: one above the highest birth known to its first peer, or 0 before
   * meeting one.
   */
  readonly birth: number;
  readonly incarnation: number;
  readonly startedAt: number;
  readonly status: (typeof RECORD_STATUSES)[number];
  /** Whether it is eligible for leadership. */
  readonly candidate: boolean;
  /** The last epoch it claimed, or 0. The pair `(claimed, instance)` is unique. */
  readonly claimed: number;
  readonly reason: ClaimReason;
  /** Hash of the claim that it replaced by transfer or preemption, or 0. */
  readonly succeeds: number;
  /** The last epoch it yielded, or 0. Yielding moves a member to the back of the queue (E1). */
  readonly yielded: number;
  readonly hidden: boolean;
  /** JSON text, or '' for none. */
  readonly meta: string;
  /**
   * A JSON object with a later release's fields, as text. This node only passes it on, because the
   * digest would not show that a relayed record has lost it (M11d).
   */
  readonly extra?: string;
}

/** Ranks a leader's side in a merge (E16). */
export interface Weight extends Tiebreak {
  /** The leader and its allies; 0 for a member that does not lead. */
  readonly sideSize: number;
}

export const WEIGHTLESS: Weight = { nodeCount: 0, createdAt: 0, sideSize: 0 };

/** How a member became the leader. */
export type ClaimReason = (typeof CLAIM_REASONS)[number];

export const CLAIM_REASONS = ['elected', 'preempted', 'transferred'] as const;

/** In ascending precedence, for records with the same incarnation. */
export const RECORD_STATUSES = ['alive', 'dead', 'left', 'replaced'] as const;

/**
 * Totally orders the records of one instance; merging keeps the greater (M2). Incarnation comes
 * first, so that a member can refute any record, then status. Content breaks the ties that only
 * forgery produces, which keeps merging commutative, associative and idempotent.
 */
export function compareRecords(a: MemberRecord, b: MemberRecord): number {
  return (
    a.incarnation - b.incarnation ||
    RECORD_STATUSES.indexOf(a.status) - RECORD_STATUSES.indexOf(b.status) ||
    compareContent(a, b) ||
    compareText(a.extra ?? '', b.extra ?? '')
  );
}

type KnownField = Exclude<keyof MemberRecord, 'extra'>;

/** Compares the alphabetically first differing field, so that property order does not matter. */
function compareContent(a: MemberRecord, b: MemberRecord): number {
  const fields = Object.keys(a).filter((field) => field !== 'extra') as KnownField[];
  const [first] = fields.filter((field) => a[field] !== b[field]).sort();
  return first ? (a[first] < b[first] ? -1 : 1) : 0;
}

/** Compares by UTF-16 code unit, independent of locale. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Orders two live instances with the same id. Negative if `a` joined first (M18). */
export function compareDuplicates(a: MemberRecord, b: MemberRecord): number {
  // A node that has met no peer has a birth of 0, which says nothing about its age. Ranking by it
  // would let a host's second tab depose the host (M18b).
  const order =
    a.birth > 0 && b.birth > 0
      ? a.birth - b.birth
      : b.birth - a.birth ||
        Math.sign(b.claimed) - Math.sign(a.claimed) ||
        a.startedAt - b.startedAt;
  return order || compareText(a.instance, b.instance);
}

/** The roster digest XORs these hashes, so it is independent of order. */
export function hashRecord({ instance, incarnation }: MemberRecord): number {
  return hash(`${instance}:${incarnation}`);
}

/** The digest covers the newest claim separately, because its holder may have left. */
export function hashClaim({ instance, claimed }: MemberRecord): number {
  return hash(`${claimed} ${instance}`);
}

/** Returns 28 bits, which fit in a four-byte varint. */
function hash(text: string): number {
  let bits = 0;
  for (let i = 0; i < text.length; i++) bits = Math.imul(bits ^ text.charCodeAt(i), FACTOR);
  // Without this final mix, strings that differ only in their last digit cancel out in a digest.
  return Math.imul(bits ^ (bits >>> 15), FACTOR) >>> 4;
}
