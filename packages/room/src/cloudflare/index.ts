/**
 * Rooms on Cloudflare: a Durable Object keeps each room's state between visits.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '@doyen/core';
export {
  type AuthorizeRequest,
  type Origins,
  type Permission,
  roomIdOf,
} from '@doyen/core/websocket';
export type {
  ActionCaller,
  ActionContext,
  Actions,
  Draft,
  Immutable,
} from '../replicated/index.ts';
export type {
  BaseServerOptions,
  RoomChange,
  RoomErrorContext,
  RoomRequest,
} from '../server/types.ts';
export { deleteRoom, durableRoom, handleRoom, removeMembers } from './durable-room.ts';
export type { DurableRoom, DurableRoomOptions, RoomNamespace } from './types.ts';
