/**
 * A WebSocket transport, for networks and runtimes without WebRTC.
 *
 * @packageDocumentation
 */
export { createSecret } from '../secret.ts';
export type { WebSocketOptions } from './options.ts';
export type { Socket, SocketClass } from './socket.ts';
export { type WebSocketTransport, websocket } from './transport.ts';
