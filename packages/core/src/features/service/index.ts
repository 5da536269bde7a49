/**
 * RPC to the leader.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../../base/error.ts';
export type { Member } from '../../base/member.ts';
export type { DoyenNode } from '../../node/node.ts';
export type { Term } from '../../node/term.ts';
export { type EventStreamOptions, eventStream } from './event-stream.ts';
export { withLeader } from './proxy.ts';
export { service } from './service.ts';
export type {
  CallContext,
  CallOptions,
  CallScope,
  Methods,
  Service,
  ServiceFactory,
  ServiceOptions,
  StreamOptions,
} from './types.ts';
