import type { FaultCode } from './fault.ts';
import type { Member } from './member.ts';
import type { ChangeReason, Failure, LeaveReason, NodeState, TermEndReason } from './reasons.ts';

/** The events that the tabs engine and the mesh state machine have in common. */
export type ClusterEvent = Readonly<
  | { type: 'memberjoin' | MemberChange | 'linkchange'; member: Member }
  | { type: 'memberleave'; member: Member; reason: LeaveReason }
  /** `error` is set only when `state` is `failed`. */
  | { type: 'statechange'; state: NodeState; previous: NodeState; error?: Failure | undefined }
  | {
      type: 'change';
      leader: Member | null;
      epoch: number;
      previous: Member | null;
      reason: ChangeReason;
    }
  /** This node became the leader. Precedes the matching `change`. */
  | { type: 'termstart'; epoch: number }
  /** This node's term ended. Precedes every event that this causes. */
  | { type: 'termend'; epoch: number; reason: TermEndReason }
  /** The term that has just ended was lost to a stall of this node's thread. */
  | { type: 'termstall'; stalledMs: number }
  /** Another member's job status changed. */
  | { type: 'jobchange' }
  /** `Engine.isBarred` changed. */
  | { type: 'barchange' }
  /** The unreachable peers changed, or discovery completed for the first time. */
  | { type: 'reachchange' }
  /** `epoch` is the sender's term, or 0 for an unstamped message. */
  | {
      type: 'message';
      channel: string;
      from: Member;
      data: Uint8Array;
      epoch: number;
      /** If set, `from` is only what a relay's envelope says, and not the other end of a link. */
      isRelayed?: boolean;
    }
  /** `missed` messages from a member were lost. */
  | { type: 'gap'; channel: string; from: Member; missed: number }
  /** A message from an older term was dropped. */
  | { type: 'stale'; channel: string; from: Member; epoch: number }
  | { type: 'fault'; code: FaultCode; message: string; cause?: unknown }
  /** Input from the link `peer` broke a rule and was ignored. */
  | { type: 'violation'; peer: string; rule: string; detail: string }
>;

export type MemberChange = 'membersuspect' | 'memberalive' | 'memberupdate';
