import { environment } from './environment.ts';

let hasWarned = false;

/**
 * Doyen takes jsdom for a server, so a test would wait for events without knowing why (H1a). This
 * checks the user agent instead of `document`, which some servers polyfill.
 */
export function warnInJsdom(): void {
  const isJsdom = globalThis.navigator?.userAgent?.includes('jsdom');
  if (hasWarned || !isJsdom || environment.isBrowser()) return;

  hasWarned = true;
  console.warn(
    '[doyen] listen() and useListen() receive nothing in jsdom, which has no tabs. Call fakeTabs() from @doyen/core/testing before each test.',
  );
}
