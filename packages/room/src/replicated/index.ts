/**
 * A state with typed actions that survives the loss of its leader.
 *
 * @packageDocumentation
 */
export { forgetAll } from './forget-all.ts';
export { type Replicated, replicated } from './replicated.ts';
export type {
  ActionCaller,
  ActionContext,
  ActionOptions,
  Actions,
  BoundActions,
  Draft,
  Immutable,
  ReplicatedEventMap,
  ReplicatedOptions,
  ReplicatedStatus,
  RollbackEvent,
  RolledBackCall,
} from './types.ts';
