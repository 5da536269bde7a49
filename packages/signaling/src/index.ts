/**
 * Peer discovery for Doyen: the signaling client. Runs wherever WebSocket is available.
 *
 * @packageDocumentation
 */

export { roomIdOf } from '@doyen/core/internal';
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
export type { SocketEvent, WebSocketConstructor, WebSocketLike } from './client/socket.ts';
export type { ErrorCode, IceServer, LeftReason, PeerInfo } from './protocol/protocol.ts';

// Shared with `@doyen/webrtc`, which therefore depends on this exact version. Kept separate so that
// only this export is stripped from the types.

/** @internal */
export { isIceServers } from './protocol/protocol.ts';
