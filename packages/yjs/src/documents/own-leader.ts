import type { LeaderApi } from './protocol.ts';
import type { DocumentStore } from './store.ts';

/** A tab's latest term as the leader, by its store. Tabs in a test share this module. */
export const ownLeaders = /* @__PURE__ */ new WeakMap<
  DocumentStore,
  { readonly api: LeaderApi; readonly signal: AbortSignal }
>();
