/**
 * One socket, database or background job for all tabs.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../../base/error.ts';
export type { Member } from '../../base/member.ts';
export {
  type CallContext,
  type CallOptions,
  type CallScope,
  type EventStreamOptions,
  eventStream,
  type StreamOptions,
  withLeader,
} from '../service/index.ts';
export { sharedFeed } from './feed/shared-feed.ts';
export type {
  Cursor,
  FeedContext,
  FeedFactory,
  FeedGap,
  FeedListenOptions,
  FeedOptions,
  SharedFeed,
} from './feed/types.ts';
export { shared } from './shared.ts';
export type {
  FailOptions,
  ListenOptions,
  ReopenOptions,
  Shared,
  SharedContext,
  SharedFactory,
  SharedOptions,
  SharedSnapshot,
  TopicContext,
  TopicHandler,
} from './types.ts';
export { expose } from './worker/expose.ts';
export { inWorker } from './worker/in-worker.ts';
