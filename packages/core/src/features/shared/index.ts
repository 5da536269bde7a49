/**
 * One socket, database or background job for all tabs.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../../base/error.ts';
export { type EventStreamOptions, eventStream } from '../service/event-stream.ts';
export { withLeader } from '../service/proxy.ts';
export type { CallContext, CallOptions, CallScope, StreamOptions } from '../service/types.ts';
export { shared } from './shared.ts';
export type { Context, Factory, Shared, SharedOptions, Snapshot } from './types.ts';
export { expose } from './worker/expose.ts';
export { inWorker } from './worker/in-worker.ts';
