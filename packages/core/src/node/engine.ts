import type { Clock } from '../base/clock.ts';
import type { ClusterEvent } from '../base/cluster-event.ts';
import type { SendResult } from '../base/link.ts';
import type { Member, Tiebreak } from '../base/member.ts';
import type { NodeState } from '../base/reasons.ts';

/** Whether a node in this state does nothing any more. */
export function hasEnded(state: NodeState): boolean {
  return state === 'left' || state === 'failed';
}

/**
 * Everything that the handles (`node`, `leadership`, `term`, `channel`) know of a cluster. The engine finds
 * the other members, judges which of them live, and takes part in the election of the leader.
 */
export interface Engine {
  /** `left` and `failed` are final. */
  readonly state: NodeState;
  /** Its signal aborts once the node is over. */
  readonly lifetime: Pick<AbortController, 'signal'>;
  /** This node and every member it knows, sorted by id; the same array until something changes. */
  readonly members: readonly Member[];
  /** The member that leads, `null` while nobody does. */
  readonly leader: Member | null;
  /** Of the latest leadership known. Never decreases. */
  readonly epoch: number;
  /** Present if `send()` takes only bytes. Otherwise it takes any structured-cloneable value. */
  readonly codec?: ValueCodec;
  /**
   * The time until which it is worth waiting for nodes that are known to be alive but have not
   * introduced themselves yet. 0 if there are none.
   */
  readonly introductionsDueAt: number;
  /** The newest `evidence()` among the voters that elected this node (Q11). */
  readonly evidence?: unknown;

  /** The clock of this node. */
  readonly host: Clock;
  /**
   * Until when this node probably leads if it hears nothing more; 0 when it does not lead, also in the first
   * read after a stall in which it can have been replaced.
   */
  validUntil(): number;
  /** Round trip to a member in milliseconds, where measured. */
  rtt(memberId: string): number | undefined;
  /**
   * How long to wait for an answer from a member, in milliseconds: 0 if it is known to be
   * unresponsive, `Infinity` if a `membersuspect` event would report that.
   */
  responseTimeoutMs(memberId: string): number;
  /** Sends overdue heartbeats. A busy leader calls this between tasks so that it does not look hung. */
  keepAlive(): void;

  /**
   * Begins, and reports to `listener` from now on. Called once.
   * @throws when it cannot begin; nothing is left open then.
   */
  start(listener: EngineListener): void;
  /**
   * Says goodbye to the others, and resolves once everything is closed: also when the engine has
   * ended by itself before, as its page went away or it failed. Idempotent.
   */
  leave(): Promise<void>;
  /** Gives up this node's term, and lets another member lead next. */
  resign(): void;
  /**
   * Whether the member leads now. While it does not, this node's term goes on. Resolves also when
   * the node leaves meanwhile.
   */
  transfer(memberId: string): Promise<boolean>;
  /** A resource has refused this node's term, having seen the epoch `highestEpoch` (X2). */
  fenced(highestEpoch: number): void;
  /** Asks anew whether this node leads. Resolves at the latest when its term ends. */
  confirm(): Promise<boolean>;
  setCandidacy(isCandidate: boolean): void;
  /** Only in an engine whose cluster can split. */
  setTiebreaker?(read: (() => Tiebreak | null) | null): void;
  /** Whether a member has never been on this node's side of a partition. */
  isStranger?(instance: string): boolean;
  /** Registers work that this leader briefly waits for before it starts a new term to win a merge. */
  beforeOutbid?(drain: () => Promise<void> | undefined): void;
  /** `meta` is plain JSON, or `undefined`. */
  setMeta(meta: unknown): void;
  /** `dropped` also when no member gets the message. */
  send(message: OutgoingMessage): SendResult;
}

/** Converts values to bytes and back. */
export interface ValueCodec {
  /** @throws TypeError that names the unsupported part, starting from `path`. */
  encode(value: unknown, path: string): Uint8Array;
  /** @throws if the bytes are malformed. */
  decode(bytes: Uint8Array): unknown;
}

/** A message of the application. */
export interface OutgoingMessage {
  readonly channel: string;
  /** A member's id, or `null` for all other members. */
  readonly to: string | null;
  readonly data: unknown;
  /** Of the term that it is sent in; 0 when it is sent outside of one. */
  readonly epoch: number;
}

/**
 * An engine reports to this. It tells of the beginning and the end of this node's terms at once, before anything
 * else can run, and of all other things one after the other: never in the middle of another report.
 */
export type EngineListener = (event: EngineEvent) => void;

/**
 * The events that every engine reports. Each `termstart` is followed by a `change`, and work starts with that.
 * The `statechange` to `left` or `failed` comes once, however the node ends.
 */
export type EngineEvent =
  | ClusterEvent
  /** A message arrived that the platform could not deserialize. */
  | { readonly type: 'unreadable'; readonly from: Member }
  /** `introductionsDueAt` may have changed. */
  | { readonly type: 'introduced' }
  /** The page is closing. Only what is sent during this event precedes the node's goodbye. */
  | { readonly type: 'closing' };
