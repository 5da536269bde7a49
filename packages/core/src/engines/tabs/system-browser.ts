import { MAX_TIMER_MS } from '../../base/clock.ts';
import { nextTask } from '../../platform/next-task.ts';
import { isPageHidden, watchPage } from '../../platform/page-lifecycle.ts';
import { WorkerTimer } from '../../platform/worker-timer.ts';
import type { Browser, PageEvent, TabChannel } from './browser.ts';
import { countEpoch } from './count-epoch.ts';

/** The browser that this page or worker runs in. */
export function systemBrowser(locks: Browser['locks']): Browser {
  const timers = new WorkerTimer((message) => browser.onfault?.('no-worker-timers', message));
  const browser: Browser = {
    locks,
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
    page: () => globalThis.location?.pathname,
    watchPage: (listener, signal) => watchTab(listener, signal, timers),
  };
  return browser;
}

/** Reports lifecycle events, plus a regular `tick` from the timer worker while the page is hidden. */
function watchTab(
  listener: (event: PageEvent) => void,
  signal: AbortSignal,
  timers: WorkerTimer,
): void {
  let cancelTick: (() => void) | undefined;
  const scheduleTick = (): void => {
    cancelTick?.();
    if (signal.aborted || !isPageHidden()) return;
    cancelTick = timers.set(() => {
      scheduleTick();
      if (!signal.aborted) listener('tick');
    }, TICK_MS);
  };
  const visibility = (state: 'hidden' | 'visible'): void => {
    scheduleTick();
    listener(state);
  };
  signal.addEventListener('abort', () => {
    cancelTick?.();
    timers.close();
  });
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

const TICK_MS = 500;
