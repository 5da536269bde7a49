/**
 * React hooks for rooms and replicated states. Only this entry point needs `@doyen/room`.
 *
 * @packageDocumentation
 */

export { useNow } from './use-now.ts';
export { usePresence } from './use-presence.ts';
export { useReplicated, useReplicatedReady } from './use-replicated.ts';
export { type RoomJoinOptions, type RoomSnapshot, useRoom, useRoomProgress } from './use-room.ts';
