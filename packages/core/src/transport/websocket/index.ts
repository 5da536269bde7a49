/**
 * A WebSocket transport, for servers and for networks that block WebRTC. This also declares what
 * the signaling server and a room's server have in common, which their packages re-export.
 *
 * @packageDocumentation
 */
export type { ListenOptions } from '../../access/http-server.ts';
export type { Origins } from '../../access/origins.ts';
export type { AuthorizeRequest, Permission, Removal } from '../../access/permission.ts';
export { roomIdOf } from '../../access/room-id.ts';
export { DoyenError, type DoyenErrorCode } from '../../base/error.ts';
export { createSecret } from '../secret.ts';
export type { ServerSocket } from './forwarded-socket.ts';
export type { WebSocketOptions } from './options.ts';
export type { Socket } from './socket.ts';
export { type WebSocketTransport, websocket } from './websocket.ts';
