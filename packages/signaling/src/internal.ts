/**
 * The signaling client, for `@doyen/webrtc`, which depends on this exact version. This is not a
 * public API.
 *
 * @packageDocumentation
 */

export { SignalingClient, type SignalingState } from './client/client.ts';
export { connectSignaling, type SignalingOptions } from './client/connect.ts';
export {
  type ClientErrorCode,
  LeftEvent,
  PeerEvent,
  ReadyEvent,
  SignalEvent,
  SignalingErrorEvent,
  type SignalingEventMap,
  StateChangeEvent,
} from './client/events.ts';
export type { SocketEvent, WebSocketLike } from './client/socket.ts';
export type { ErrorCode, LeftReason, PeerInfo } from './protocol/protocol.ts';
export { isIceServers, MIN_RENEWAL_INTERVAL_MS } from './protocol/protocol.ts';
