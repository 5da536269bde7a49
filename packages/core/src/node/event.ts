import type { DoyenError } from '../base/error.ts';
import type { FaultCode } from '../base/fault.ts';
import type { Member } from '../base/member.ts';
import type { ChangeReason, LeaveReason, NodeState } from '../base/reasons.ts';

/** A callback for one type of event, or an object with `handleEvent`. */
export type Listener<E extends Event> = ((event: E) => void) | { handleEvent(event: E): void };

/** An `EventTarget` that knows its events: `Events` maps their names to their types. */
export interface TypedEventTarget<Events> extends Omit<EventTarget, EventTargetMethod> {
  addEventListener<Type extends keyof Events & string>(
    type: Type,
    listener: Listener<Events[Type] & Event> | null,
    options?: AddEventListenerOptions | boolean,
  ): void;
  removeEventListener<Type extends keyof Events & string>(
    type: Type,
    listener: Listener<Events[Type] & Event> | null,
    options?: EventListenerOptions | boolean,
  ): void;
  dispatchEvent(event: Event): boolean;
}

type EventTargetMethod = 'addEventListener' | 'removeEventListener' | 'dispatchEvent';

/** The platform's `EventTarget`, typed. Errors of listeners are reported by the platform. */
export const TypedEventTarget = EventTarget as new <Events>() => TypedEventTarget<Events>;

/** The class of all events of Doyen: the fields of a report are fields of the event. */
export class ReportEvent<Report extends { readonly type: string }> extends Event {
  constructor({ type, ...fields }: Report) {
    super(type);
    Object.assign(this, fields);
  }
}

/** `memberjoin`, `membersuspect`, `memberalive`, `memberupdate` and `linkchange` of a node. */
export interface MemberEvent extends Event {
  /** The member after the change. */
  readonly member: Member;
}

/** `memberleave` of a node: once for each `memberjoin`, and before the `change` that it causes. */
export interface MemberLeaveEvent extends MemberEvent {
  /**
   * `leave`: it said goodbye. `evicted`: silent for the whole suspicion window. `replaced`: another
   * instance took its id. `gone`: proof of its death.
   */
  readonly reason: LeaveReason;
}

/** `statechange` of a node. */
export interface StateChangeEvent extends Event {
  readonly state: NodeState;
  readonly previous: NodeState;
  /** Why the node failed; only when `state` is `failed`. */
  readonly error: DoyenError | undefined;
}

/** `violation` of a node: input broke a rule and was ignored; the state is unchanged. */
export interface ViolationEvent extends Event {
  /** Link that it came over; empty when the application's own code broke the rule. */
  readonly peer: string;
  /** Id of the rule in the specification. */
  readonly rule: string;
  readonly detail: string;
}

/** `fault` of a node: something around it does not work; the node goes on. */
export interface FaultEvent extends Event {
  /**
   * `min-epoch-failed`: the epoch to start above is unknown, so this node cannot lead.
   * `epoch-out-of-reach`: a minEpoch or a fence names an epoch that no cluster can have reached.
   * `election-mismatch`: another node elects in another way, so the two are no members for each other.
   * `other-version`: another node runs an incompatible version of Doyen, so it cannot be a member.
   * `close-failed`: the transport did not close in order.
   * `send-failed`: the transport threw an error, and the message is lost; told once.
   * `service-failed`: a service's factory threw or timed out on this node, and will be retried.
   * `service-slow`: a service's factory has not resolved after 10 s.
   * `state-dropped`: a state's value could not be decoded here, or there are too many states.
   * `tiebreaker-failed`: the `setTiebreaker()` callback threw, or its result was invalid or unstable.
   * `state-overwritten`: this leader set a state before it had received the cluster's value.
   * `work-stuck`: `lead()` work from an earlier term has not settled, so it cannot run in this one.
   * Transports add their own codes.
   */
  readonly code: FaultCode;
  readonly message: string;
  /** The underlying error, if there is one. */
  readonly cause?: unknown;
}

/** `change` of a node's leadership. */
export interface LeaderChangeEvent extends Event {
  /** Who leads now; `null` while nobody does. */
  readonly leader: Member | null;
  /** Epoch of the latest leadership known. */
  readonly epoch: number;
  readonly previous: Member | null;
  readonly reason: ChangeReason;
}

/** `overrun` of a node's leadership: work still runs `drainMs` after its term ended. */
export interface OverrunEvent extends Event {
  /** Epoch of the term that the work belongs to. */
  readonly epoch: number;
}

/** `message` of a channel. */
export interface ChannelMessageEvent extends Event {
  readonly from: Member;
  readonly data: Uint8Array;
  /** Epoch of the sender's term; 0 when the message was not sent through `term.channel()`. */
  readonly epoch: number;
}

/** `gap` of a channel: messages of a member were lost. */
export interface GapEvent extends Event {
  readonly from: Member;
  /** How many messages were lost. An upper bound if either member had forgotten the other (M8). */
  readonly missed: number;
}

/** `stale` of a channel: a message of an older term was dropped, and its sender was told. */
export interface StaleEvent extends Event {
  readonly from: Member;
  /** Epoch that the message was stamped with. */
  readonly epoch: number;
}

/**
 * `dropped` of a channel and of its node: a message came before the application listened to the channel's
 * `message` event, and the buffer for such messages was full.
 */
export interface DroppedEvent extends Event {
  /** Name of the channel. */
  readonly channel: string;
  readonly from: Member;
  /** Size of the lost message. */
  readonly sizeBytes: number;
}
