/**
 * Fences, which use fencing tokens to protect a resource from stale leaders.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../base/error.ts';
export type { FencingToken } from '../base/token.ts';
export type { Store } from '../store/store.ts';
export { type Fence, type FunctionFence, minEpochOf } from './fence.ts';
export { FencedError } from './fenced-error.ts';
export { fetchGuard } from './fetch-guard.ts';
export { type HttpFenceOptions, httpFence } from './http-fence.ts';
export type { GuardOptions } from './http-guard.ts';
export {
  createFenceStore,
  type IndexedDbFenceOptions,
  indexedDbFence,
} from './indexed-db-fence.ts';
export type { FenceOptions } from './mark.ts';
export { memoryFence } from './memory-fence.ts';
export { nodeGuard } from './node-guard.ts';
export { type PostgresFenceOptions, postgresFence } from './postgres-fence.ts';
export { type RedisFenceOptions, redisFence } from './redis-fence.ts';
export { type StoreFenceOptions, storeFence } from './store-fence.ts';
export { type FenceRefusal, type FenceVerdict, judge } from './verdict.ts';
