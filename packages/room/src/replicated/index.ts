/**
 * A state with typed actions that survives the loss of its leader.
 *
 * @packageDocumentation
 */

export type { DoyenNode } from '@doyen/core';
// With esbuild, taking this from `@doyen/core` would add the mesh to a tabs app's first download.
export { DoyenError, type DoyenErrorCode } from '@doyen/core/service';
export { forgetAll } from './forget-all.ts';
export { type Replicated, replicated } from './replicated.ts';
export type {
  ActionCaller,
  ActionContext,
  ActionOptions,
  Actions,
  BoundActions,
  ChangedCall,
  Draft,
  Immutable,
  ReplicatedEventMap,
  ReplicatedOptions,
  ReplicatedStatus,
  RollbackEvent,
  RolledBackCall,
} from './types.ts';
