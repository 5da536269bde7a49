import { isBrowser } from './runtime.ts';

/**
 * Passes an error of the application's own code to `window.onerror`, where error monitoring
 * listens. Outside a browser it does nothing, because Deno's and Bun's `reportError()` would end the
 * process.
 */
export function reportUncaught(error: unknown): void {
  // Node has no `reportError()`, and passes for a browser in tests that install a fake IndexedDB.
  if (isBrowser()) globalThis.reportError?.(error);
}
