/**
 * Stores that persist voter state across restarts.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../base/error.ts';
export type { Journal } from '../base/journal.ts';
export type { DurableObjectStorage } from './durable-object-storage.ts';
export { durableObjectStore } from './durable-object-store.ts';
export { fileStore } from './file-store.ts';
export { type IndexedDbStoreOptions, indexedDbStore } from './indexed-db-store.ts';
export { memoryStore } from './memory-store.ts';
export type { Store } from './store.ts';
