import type { FaultCode } from '../base/fault.ts';
import type { Member } from '../base/member.ts';
import type { ChangeReason, HandoverReason, NodeState } from '../base/reasons.ts';

/** A node's view of its cluster, returned by `node.inspect()`. Plain JSON. @beta */
export interface Inspection {
  readonly cluster: string;
  /** The inspected node's id. */
  readonly id: string;
  /**
   * The `peer` under which the signaling server logs this node. It stays after a disconnect or a
   * denial, and is `null` until a signaling server has admitted the node.
   */
  readonly peer: string | null;
  readonly state: NodeState;
  /** The latest known epoch. */
  readonly epoch: number;
  readonly leader: InspectedMember | null;
  /** This node and every member it knows, sorted by id. */
  readonly members: readonly InspectedMember[];
  /** The ids of the peers that signaling lists, but that this node cannot reach by any route. */
  readonly unreachable: readonly string[];
  /** The services that this node or the leader defines, or that a call is waiting for. */
  readonly services: readonly InspectedService[];
  /** This node's unanswered calls and open streams, oldest first. */
  readonly pendingCalls: readonly InspectedCall[];
  /** The `replicated()` states that this node has opened. */
  readonly replicas: readonly InspectedReplica[];
  /** The last 20 leadership changes, oldest first. */
  readonly changes: readonly InspectedChange[];
  /** The last 20 automatic handovers that this node attempted or had to forgo, oldest first. */
  readonly handovers: readonly InspectedHandover[];
  /** The last 20 faults, oldest first. */
  readonly faults: readonly InspectedFault[];
}

/** A member in an {@link Inspection}. */
export interface InspectedMember
  extends Pick<Member, 'id' | 'status' | 'link' | 'visibility' | 'candidate'> {
  /**
   * The path of the tab's URL, without its query or fragment. `null` on the mesh engine, which tabs
   * also use over plain HTTP.
   */
  readonly page: string | null;
  /**
   * What carries a direct link: `WebRTC`, `TURN`, `WebSocket`, `BroadcastChannel`, or a custom
   * transport's label. `null` without one, and on the tabs engine.
   */
  readonly route: string | null;
  /** The round-trip time in milliseconds, or `null` if it has not been measured. */
  readonly rttMs: number | null;
}

/** A service in an {@link Inspection}. */
export interface InspectedService {
  readonly name: string;
  /**
   * The service's state on the leader. It is `waiting` until a leader has reported one, and
   * `missing` if the leader has not defined this service.
   */
  readonly status: 'waiting' | 'missing' | 'opening' | 'opened' | 'failed' | 'closed';
  /** The message of the factory's error, if the status is `failed`. */
  readonly error: string | null;
}

/** A pending call in an {@link Inspection}. Its input is left out. */
export interface InspectedCall {
  readonly service: string;
  readonly method: string;
  /** A call is `waiting` until there is a responsive leader that has opened the service. */
  readonly status: 'waiting' | 'sent' | 'streaming';
  /** Milliseconds since the call was made. */
  readonly ageMs: number;
}

/** A replicated state in an {@link Inspection}. Its value is left out. */
export interface InspectedReplica {
  readonly name: string;
  /** The id of the member that runs the actions, or `null` if there is none. */
  readonly coordinator: string | null;
  /** The version of the committed value, or `null` until this node has received one. */
  readonly version: number | null;
  /** How many actions this node has seen committed, from all members. */
  readonly committedActions: number;
  /** How many of this node's calls have not settled. */
  readonly pendingActions: number;
}

/** A leadership change in an {@link Inspection}. */
export interface InspectedChange {
  /** Wall-clock time in milliseconds. */
  readonly at: number;
  /** The new leader's id, or `null` if there was none. */
  readonly leader: string | null;
  readonly epoch: number;
  readonly reason: ChangeReason;
}

/** An automatic handover in an {@link Inspection}. */
export interface InspectedHandover {
  /** Wall-clock time of the outcome, in milliseconds. */
  readonly at: number;
  readonly reason: HandoverReason;
  /** The id of the member that was to take over. */
  readonly target: string;
  /**
   * `vetoed`: something that works on this node would not work there. Listed once per reason and
   * term.
   */
  readonly outcome: 'succeeded' | 'failed' | 'vetoed';
  /** The message of the transfer's error, if the outcome is `failed`. */
  readonly error: string | null;
}

/** A fault in an {@link Inspection}. */
export interface InspectedFault {
  /** Wall-clock time in milliseconds. */
  readonly at: number;
  readonly code: FaultCode;
  readonly message: string;
}

/** The part of an inspection that the service layer provides. */
export type ServiceInspection = Pick<Inspection, 'services' | 'pendingCalls'>;
