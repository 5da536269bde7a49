/**
 * What pages and signaling servers have in common. The servers are in `@doyen/signaling/node` and
 * `@doyen/signaling/cloudflare`.
 *
 * @packageDocumentation
 */
export { roomIdOf } from '@doyen/core/websocket';
export type { WebSocketConstructor } from './client/socket.ts';
export type { IceServer } from './protocol/protocol.ts';
