import { DoyenError } from '../../base/error.ts';
import { createTabsNode, join } from '../../engines/tabs/join.ts';
import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import { systemBrowser } from '../../engines/tabs/system-browser.ts';
import type { DoyenNode } from '../../node/node.ts';
import { webLocks } from '../../platform/runtime.ts';
import { forgetSentinel, watchStorage } from './sentinel.ts';

const listeners = new Set<() => void>();
let wasCleared = false;
let frame: HTMLIFrameElement | undefined;

/** Calls `listener` when site data is cleared, until `signal` aborts. */
export function onSiteDataCleared(listener: () => void, signal: AbortSignal): void {
  listeners.add(listener);
  signal.addEventListener('abort', () => listeners.delete(listener));
}

/** Tells every resource in this page, because they all share the stale locks. */
export function reportSiteDataCleared(): void {
  wasCleared = true;
  forgetSentinel();
  for (const listener of [...listeners]) listener();
  frame?.remove();
}

/**
 * Like `join()`, but also works after site data was cleared. Chromium leaves existing documents
 * with a lock manager that new ones cannot see (B8c), so this borrows the lock manager of a new,
 * empty frame.
 */
export async function joinCurrentTabs(options: JoinTabsOptions): Promise<DoyenNode> {
  watchStorage(reportSiteDataCleared);
  if (!wasCleared || !webLocks()) return join(options);
  const view = openFrame();
  // Of two tabs that cannot see each other's locks, the one whose clock started first is taken for
  // the stale one. This page is old but its locks are the frame's, so it uses the frame's clock.
  const offsetMs = performance.now() - view.performance.now();
  const browser = systemBrowser(view.navigator.locks);
  browser.now = () => performance.now() - offsetMs;
  return createTabsNode(options, browser);
}

function openFrame(): Window {
  if (globalThis.document && !frame?.isConnected) {
    frame = document.createElement('iframe');
    frame.style.display = 'none';
    // Outside the body, which frameworks and routers replace.
    document.documentElement.append(frame);
  }
  if (frame?.contentWindow) return frame.contentWindow;
  throw new DoyenError(
    'storage-cleared',
    'shared(): site data was cleared, so newer tabs cannot see this worker. Restart the worker.',
  );
}
