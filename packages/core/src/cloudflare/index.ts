/**
 * Rooms on Cloudflare: a Durable Object keeps each room's state between visits.
 *
 * @packageDocumentation
 */
export type { AuthorizeRequest, Permission } from '../access/permission.ts';
export { roomIdOf } from '../access/room-id.ts';
export { deleteRoom, durableRoom, handleRoom, removeMembers } from './durable-room.ts';
export type { DurableRoom, DurableRoomOptions, RoomNamespace } from './types.ts';
