/**
 * A WebSocket transport, for servers and for networks that block WebRTC.
 *
 * @packageDocumentation
 */
export { createSecret } from '../secret.ts';
export type { WebSocketOptions } from './options.ts';
export type { Socket } from './socket.ts';
export { type WebSocketTransport, websocket } from './websocket.ts';
