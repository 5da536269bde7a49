/**
 * The BroadcastChannel transport, and building blocks for custom ones: priority lanes, framing and
 * reconnect backoff. The guide "Custom transports" has a complete example.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../base/error.ts';
export { Backoff, type BackoffOptions } from '../platform/backoff.ts';
export type { BroadcastChannelOptions } from './broadcast/options.ts';
export { broadcastChannel } from './broadcast/transport.ts';
export { Reassembler } from './frames.ts';
export { type FrameChannel, Lanes } from './lanes.ts';
export type {
  Lane,
  LinkDownReason,
  LinkInfo,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from './transport.ts';
