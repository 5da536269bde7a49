/**
 * Whether this is a browser's page or worker. Workers have no `document`, and servers now have
 * `navigator`, Web Locks, `WebSocket` and `sessionStorage`, so none of those tells the two apart.
 */
export function isBrowser(): boolean {
  return Boolean(globalThis.indexedDB);
}

/**
 * Returns `navigator.locks`, unless it is the one built into Node 24 and later. Its `query()` lists
 * only the calling thread's locks, so each worker thread would find no peers and elect itself (B6a).
 */
export function webLocks(): LockManager | undefined {
  const { navigator, process } = globalThis as Globals;
  // Deno exports its locks from the same module, but they do list those of other threads.
  const isNode = navigator?.userAgent?.startsWith('Node.js');
  const nodeLocks = isNode && process?.getBuiltinModule?.('node:worker_threads').locks;
  return navigator?.locks === nodeLocks ? undefined : navigator?.locks;
}

interface Globals {
  readonly navigator?: Partial<Navigator>;
  readonly process?: { getBuiltinModule?(name: string): { readonly locks?: unknown } };
}
