/**
 * Leader election among the tabs, frames and workers of one browser.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../../base/error.ts';
export type { FaultCode } from '../../base/fault.ts';
export type { Member, Tiebreak } from '../../base/member.ts';
export type {
  ChangeReason,
  FailureCode,
  LeaveReason,
  NodeState,
  PredecessorReason,
  TermEndReason,
} from '../../base/reasons.ts';
export type { Channel, ChannelEventMap, ChannelSender } from '../../node/channel.ts';
export type {
  ChannelMessageEvent,
  DroppedEvent,
  FaultEvent,
  GapEvent,
  LeaderChangeEvent,
  MemberEvent,
  MemberLeaveEvent,
  OverrunEvent,
  StaleEvent,
  StateChangeEvent,
  ViolationEvent,
} from '../../node/event.ts';
export type { Inspection } from '../../node/inspection.ts';
export type { LeadOptions, Work } from '../../node/lead.ts';
export type { Leadership, LeadershipEventMap } from '../../node/leadership.ts';
export type { DoyenNode, NodeEventMap } from '../../node/node.ts';
export type { FencingToken, Term } from '../../node/term.ts';
export { browserKey } from '../../platform/browser-key.ts';
export { setTimerWorker, WORKER_SCRIPT } from '../../platform/worker-timer.ts';
export { join } from './join.ts';
export type { JoinTabsOptions } from './options.ts';
export { tabKey } from './tab-key.ts';
