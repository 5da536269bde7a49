/**
 * Rooms on Cloudflare: a Durable Object keeps each room's state between visits.
 *
 * @packageDocumentation
 */
export { type AuthorizeRequest, type Permission, roomIdOf } from '@doyen/core/websocket';
export type {
  BaseServerOptions,
  RoomChange,
  RoomErrorContext,
  RoomRequest,
} from '../server/types.ts';
export { deleteRoom, durableRoom, handleRoom, removeMembers } from './durable-room.ts';
export type { DurableRoom, DurableRoomOptions, RoomNamespace } from './types.ts';
