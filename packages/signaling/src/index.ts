/**
 * Peer discovery for Doyen: the signaling client and protocol. Runs wherever WebSocket is
 * available.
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
export type { SocketEvent, WebSocketConstructor, WebSocketLike } from './client/socket.ts';
export type { ClientMessage, HelloMessage } from './protocol/client-messages.ts';
export {
  CLOSE,
  type ErrorCode,
  type IceServer,
  isRoomId,
  type LeftReason,
  MAX_DATA_BYTES,
  MAX_META_BYTES,
  NON_RETRYABLE,
  type PeerInfo,
  PING,
  PONG,
  type ServerMessage,
  SUBPROTOCOL,
} from './protocol/protocol.ts';
export { roomIdOf } from './protocol/room-id.ts';

// Shared with `@doyen/webrtc`. Kept separate so that only this export is stripped from the types.

/** @internal */
export { isIceServers } from './protocol/protocol.ts';
