/**
 * React hooks for jobs, shared resources and rooms, and for the nodes, services and state beneath them.
 *
 * @packageDocumentation
 */

export { useIsLeader } from './use-is-leader.ts';
export { useLead } from './use-lead.ts';
export { useLeader } from './use-leader.ts';
export { useListen } from './use-listen.ts';
export { useMembers } from './use-members.ts';
export { useNode } from './use-node.ts';
export { useNodeStatus } from './use-node-status.ts';
export { useNow } from './use-now.ts';
export { usePresence } from './use-presence.ts';
export { useReplicated, useReplicatedReady } from './use-replicated.ts';
export { type RoomJoinOptions, type RoomSnapshot, useRoom, useRoomProgress } from './use-room.ts';
export { useService } from './use-service.ts';
export { type IdleSnapshot, useShared } from './use-shared.ts';
