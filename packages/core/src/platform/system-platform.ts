import { MAX_TIMER_MS } from '../base/clock.ts';
import type { Lifecycle } from '../base/link.ts';
import { nextTask } from './next-task.ts';
import { isPageHidden, watchPage } from './page-lifecycle.ts';
import { noticingPauses } from './pauses.ts';
import type { Platform } from './platform.ts';
import { reportUncaught } from './report-uncaught.ts';
import { WorkerTimer } from './worker-timer.ts';

/** The platform for a page, a worker or a Node.js process. */
export function systemPlatform(): Platform {
  let notify: (kind: Lifecycle) => void = () => undefined;
  const timers = new WorkerTimer((message) => platform.onfault?.('no-worker-timers', message));

  const platform: Platform = {
    now: sleepAwareClock(
      () => performance.now(),
      () => Date.now(),
      // Deferred, because the node may read the clock while it is processing an input.
      () => queueMicrotask(() => notify('resume')),
    ),
    wallNow: () => Date.now(),
    random,
    nextTask,
    reportUncaught,
    timer: (callback, delayMs) => {
      const id = setTimeout(callback, Math.min(Math.ceil(delayMs), MAX_TIMER_MS));
      return () => clearTimeout(id);
    },
    alarm: (callback, delayMs) => timers.set(noticingPauses(callback, delayMs), delayMs),
    watchLifecycle: (listener, signal) => {
      notify = listener;
      signal.addEventListener('abort', () => timers.close());
      watchLifecycle(listener, signal);
    },
  };

  return platform;
}

/**
 * A monotonic clock that keeps advancing during system sleep.
 *
 * `performance.now()` pauses during sleep on several platforms. When the wall clock jumps ahead of
 * it by more than `MIN_SLEEP_MS`, the difference is added and `onSleep` is called. The node needs
 * to know because the jump could also be a clock adjustment (M15, Q6). Backward jumps are ignored.
 */
export function sleepAwareClock(
  monotonic: () => number,
  wall: () => number,
  onSleep: () => void = () => undefined,
): () => number {
  let aheadMs = wall() - monotonic();
  let asleepMs = 0;

  return () => {
    const now = monotonic();
    const gapMs = wall() - now - aheadMs;
    aheadMs += gapMs;
    if (gapMs > MIN_SLEEP_MS) {
      asleepMs += gapMs;
      onSleep();
    }
    return now + asleepMs;
  };
}

/** Cryptographic, because instance ids must be unique. Also available in insecure contexts. */
function random(): number {
  const [word = 0] = crypto.getRandomValues(new Uint32Array(1));
  return word / 2 ** 32;
}

function watchLifecycle(listener: (kind: Lifecycle) => void, signal: AbortSignal): void {
  watchPage(
    {
      visibility: listener,
      freeze: () => listener('freeze'),
      resume: () => listener('resume'),
      // A page in the back/forward cache is frozen, and may come back.
      hide: (isCached) => listener(isCached ? 'freeze' : 'pagehide'),
      show: () => listener('pageshow'),
      online: () => listener('online'),
    },
    signal,
  );
  if (isPageHidden()) listener('hidden');
}

// Above anti-fingerprinting clock rounding (100 ms), below the shortest stall that matters (1 s).
const MIN_SLEEP_MS = 500;
