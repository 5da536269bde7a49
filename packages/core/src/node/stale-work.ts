import { isHotReload } from '../base/hot-reload.ts';

/**
 * The page's pending `lead()` calls. A hot reload usually joins again, so one node would not see
 * them all.
 */
const calls = new Set<{ readonly cluster: string; readonly stack: string }>();

/**
 * Warns if a hot reload has left an earlier version of the calling module's `lead()` pending (J6).
 * Call it synchronously from `lead()`, and abort `signal` when that call ends.
 */
export function watchForStaleWork(cluster: string, signal: AbortSignal): void {
  if (!globalThis.document) return;
  const call = { cluster, stack: new Error().stack ?? '' };
  if ([...calls].some((old) => old.cluster === cluster && isHotReload(old.stack, call.stack))) {
    console.warn(
      '%s',
      `[doyen] lead() in cluster "${cluster}" was called again after a hot reload, and the old code is still running. Reload the page, or pass a signal, keep its controller in import.meta.hot.data, and abort the previous one when the module runs again.`,
    );
  }
  calls.add(call);
  signal.addEventListener('abort', () => calls.delete(call));
}
