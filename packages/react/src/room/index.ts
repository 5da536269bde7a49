/**
 * React hooks for rooms and replicated states. Only this entry point needs `@doyen/room`.
 *
 * @packageDocumentation
 */

// With esbuild, taking this from `@doyen/core` would add the mesh to a tabs app's first download.
export { DoyenError, type DoyenErrorCode } from '@doyen/core/service';
export { useNow } from './use-now.ts';
export { usePresence } from './use-presence.ts';
export { useReplicated, useReplicatedReady } from './use-replicated.ts';
export {
  type RoomJoinOptions,
  type RoomSnapshot,
  useRoom,
  useRoomProgress,
  useRoomUnreachable,
} from './use-room.ts';
