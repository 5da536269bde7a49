/**
 * Peer discovery for Doyen: the signaling client and protocol. Runs wherever WebSocket is
 * available.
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
/** @internal Shared with `@doyen/webrtc`. */
export {
  CLOSE,
  type ErrorCode,
  type IceServer,
  isIceServers,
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
