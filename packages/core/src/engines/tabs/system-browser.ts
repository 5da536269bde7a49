import { MAX_TIMER_MS } from '../../base/clock.ts';
import { nextTask } from '../../platform/next-task.ts';
import { isPageHidden, watchPage } from '../../platform/page-lifecycle.ts';
import { reportUncaught } from '../../platform/report-uncaught.ts';
import { WorkerTimer } from '../../platform/worker-timer.ts';
import type { Browser, PageEvent, TabChannel } from './browser.ts';
import { countEpoch } from './count-epoch.ts';
import { pageLocks } from './page-locks.ts';

/** The browser that this page or worker runs in. */
export function systemBrowser(locks: Browser['locks']): Browser {
  const timers = new WorkerTimer((message) => browser.onfault?.('no-worker-timers', message));
  const browser: Browser = {
    locks: pageLocks(locks),
    openChannel: (name) => new BroadcastChannel(name) as TabChannel,
    count: countEpoch,
    now: () => performance.now(),
    wallNow: () => Date.now(),
    random: Math.random,
    uid: () => crypto.randomUUID(),
    timer: (callback, delayMs) => {
      const timer = setTimeout(callback, Math.min(delayMs, MAX_TIMER_MS));
      return () => clearTimeout(timer);
    },
    alarm: (callback, delayMs) => timers.set(callback, delayMs),
    nextTask,
    reportUncaught,
    page: () => globalThis.location?.pathname,
    watchPage: (listener, signal) => watchTab(listener, signal, timers),
  };

  return browser;
}

function watchTab(
  listener: (event: PageEvent) => void,
  signal: AbortSignal,
  timers: WorkerTimer,
): void {
  const visibility = (state: 'hidden' | 'visible'): void => {
    // The page's clock uses the timers of one node. Setting one shows the others, too, whether the
    // worker is blocked (B3a), and keeps it running when that node leaves.
    if (state === 'hidden') timers.set(() => undefined, 0);
    listener(state);
  };

  signal.addEventListener('abort', () => timers.close());
  watchPage(
    {
      visibility,
      freeze: () => listener('freeze'),
      resume: () => listener('resume'),
      hide: (isCached) => listener(isCached ? 'cached' : 'pagehide'),
      show: () => listener('resume'),
    },
    signal,
  );
  if (isPageHidden()) visibility('hidden');
}
