import type { DoyenError } from '../base/error.ts';
import type { FaultCode } from '../base/fault.ts';
import type { Member } from '../base/member.ts';
import type { ChangeReason, LeaveReason, NodeState, PredecessorReason } from '../base/reasons.ts';

/** A callback for one type of event, or an object with `handleEvent`. */
export type Listener<E extends Event> = ((event: E) => void) | { handleEvent(event: E): void };

/** The standard options, whose type has different names in browsers, Node and Workers. */
export type ListenerOptions = Parameters<EventTarget['addEventListener']>[2];

/** An `EventTarget` whose event names and types are described by `Events`. */
export interface TypedEventTarget<Events> extends Omit<EventTarget, EventTargetMethod> {
  addEventListener<Type extends keyof Events & string>(
    type: Type,
    listener: Listener<Events[Type] & Event> | null,
    options?: ListenerOptions,
  ): void;
  removeEventListener<Type extends keyof Events & string>(
    type: Type,
    listener: Listener<Events[Type] & Event> | null,
    options?: ListenerOptions,
  ): void;
  dispatchEvent(event: Event): boolean;
}

type EventTargetMethod = 'addEventListener' | 'removeEventListener' | 'dispatchEvent';

/** The native `EventTarget`, with types. The runtime reports errors thrown by listeners. */
export const TypedEventTarget = EventTarget as new <Events>() => TypedEventTarget<Events>;

/** A DOM event that carries the fields of a plain object. Used for events with a payload. */
export class ReportEvent<Report extends { readonly type: string }> extends Event {
  constructor({ type, ...fields }: Report) {
    super(type);
    Object.assign(this, fields);
  }
}

/** A `memberjoin`, `membersuspect`, `memberalive`, `memberupdate` or `linkchange` event. */
export interface MemberEvent extends Event {
  /** The member after the change. */
  readonly member: Member;
}

/** A `memberleave` event. Fires once per `memberjoin`, before any leader change that it causes. */
export interface MemberLeaveEvent extends MemberEvent {
  /**
   * - `leave`: the member left gracefully.
   * - `evicted`: it was silent until the suspicion timeout.
   * - `replaced`: another instance took its id.
   * - `gone`: it is known to be dead.
   */
  readonly reason: LeaveReason;
}

/** A node's `statechange` event. */
export interface StateChangeEvent extends Event {
  readonly state: NodeState;
  readonly previous: NodeState;
  /** Why the node failed; only when `state` is `failed`. */
  readonly error: DoyenError | undefined;
}

/** A node's `violation` event: input broke a protocol rule and was ignored. */
export interface ViolationEvent extends Event {
  /** The link that the input arrived on. Empty if the application's own code broke the rule. */
  readonly peer: string;
  /** Id of the rule in the specification. */
  readonly rule: string;
  readonly detail: string;
}

/** A node's `fault` event: something went wrong, but the node keeps running. */
export interface FaultEvent extends Event {
  /** See {@link FaultCode} for causes and remedies. */
  readonly code: FaultCode;
  readonly message: string;
  /** The underlying error, if there is one. */
  readonly cause?: unknown;
  /** @internal Whether the cause is not a bug, although `code` usually means one (J11a). */
  readonly isExpected?: boolean;
}

/** The `change` event of `node.leadership`. */
export interface LeaderChangeEvent extends Event {
  /** The new leader, or `null` if there is none. */
  readonly leader: Member | null;
  /** The latest known epoch. */
  readonly epoch: number;
  /** The `leader` of the last event, which is often `null` after a failover. */
  readonly previous: Member | null;
  readonly reason: ChangeReason;
  /**
   * The last leader that this node knew before `leader`, and why its term ended. It is `null` if
   * there is no `leader`, if this node knew no earlier one, or if the same one has carried on.
   */
  readonly predecessor: { readonly id: string; readonly reason: PredecessorReason } | null;
}

/**
 * The `overrun` event of `node.leadership`: work is still running `drainMs` after its term ended.
 */
export interface OverrunEvent extends Event {
  /** Epoch of the term that the work belongs to. */
  readonly epoch: number;
}

/** A channel's `message` event. */
export interface ChannelMessageEvent extends Event {
  readonly from: Member;
  readonly data: Uint8Array;
  /** Epoch of the sender's term; 0 when the message was not sent through `term.channel()`. */
  readonly epoch: number;
}

/** A channel's `gap` event: messages from a member were lost. */
export interface GapEvent extends Event {
  readonly from: Member;
  /** How many messages were lost. An upper bound if either member had forgotten the other. */
  readonly missed: number;
}

/** A channel's `stale` event: a message from an older term was dropped and its sender notified. */
export interface StaleEvent extends Event {
  readonly from: Member;
  /** Epoch that the message was stamped with. */
  readonly epoch: number;
}

/**
 * The `dropped` event of a channel and its node: a message arrived before the channel had a
 * `message` listener, and the buffer was full.
 */
export interface DroppedEvent extends Event {
  /** Name of the channel. */
  readonly channel: string;
  readonly from: Member;
  /** Size of the lost message. */
  readonly sizeBytes: number;
}
