/**
 * Leader election for browser tabs and devices.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from './base/error.ts';
export type { FaultCode } from './base/fault.ts';
export type { Member, Tiebreak } from './base/member.ts';
export type {
  ChangeReason,
  FailureCode,
  LeaveReason,
  NodeState,
  PredecessorReason,
  TermEndReason,
} from './base/reasons.ts';
export { combine } from './engines/mesh/combine.ts';
export { join } from './engines/mesh/join.ts';
export type { Voter, VoterConfig } from './engines/mesh/machine/election/by-vote/voter-config.ts';
export {
  type Candidate,
  highestId,
  oldestNode,
  type Strategy,
} from './engines/mesh/machine/election/strategy.ts';
export type { Detection } from './engines/mesh/machine/options.ts';
export type { MeshNode } from './engines/mesh/mesh-node.ts';
export type { JoinOptions } from './engines/mesh/options.ts';
export { type Quorum, type QuorumOptions, quorum } from './engines/mesh/quorum.ts';
export { VotersRefusedError } from './engines/mesh/quorum-voters.ts';
export type { Voters, VotersEventMap } from './engines/mesh/voters.ts';
export type { Channel, ChannelEventMap, ChannelSender } from './node/channel.ts';
export type {
  ChannelMessageEvent,
  DroppedEvent,
  FaultEvent,
  GapEvent,
  LeaderChangeEvent,
  Listener,
  ListenerOptions,
  MemberEvent,
  MemberLeaveEvent,
  OverrunEvent,
  StaleEvent,
  StateChangeEvent,
  TypedEventTarget,
  ViolationEvent,
} from './node/event.ts';
export type { Inspection } from './node/inspection.ts';
export type { LeadOptions, Work } from './node/lead.ts';
export type { Leadership, LeadershipEventMap } from './node/leadership.ts';
export type { DoyenNode, NodeEventMap } from './node/node.ts';
export type { FencingToken, Term } from './node/term.ts';
export type { Store } from './store/store.ts';
export { MemoryNetwork, type MemoryOptions, memory } from './transport/memory.ts';
export type {
  Hint,
  Lane,
  Lifecycle,
  LinkDownReason,
  LinkInfo,
  ListedPeer,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from './transport/transport.ts';
