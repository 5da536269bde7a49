import type { Lifecycle } from '../base/link.ts';
import { type Host, MAX_TIMER_MS } from './host.ts';
import { nextTask } from './next-task.ts';
import { isPageHidden, watchPage } from './page-lifecycle.ts';

/** The surroundings of a page, a worker or a Node process. Nothing is touched before it is used. */
export function systemHost(): Host {
  let notify: (kind: Lifecycle) => void = () => undefined;
  return {
    now: sleepAwareClock(
      () => performance.now(),
      () => Date.now(),
      // The node may read the clock in the middle of its work, so it is told after that.
      () => queueMicrotask(() => notify('resume')),
    ),
    wallNow: () => Date.now(),
    random,
    nextTask,
    timer: (callback, delayMs) => {
      const id = setTimeout(callback, Math.min(Math.ceil(delayMs), MAX_TIMER_MS));
      return () => clearTimeout(id);
    },
    watchLifecycle: (listener, signal) => {
      notify = listener;
      watchLifecycle(listener, signal);
    },
  };
}

/**
 * A monotonic clock that also advances while the machine sleeps. `performance.now` stands still during sleep
 * on several platforms. The wall clock does not, but a user may set it. So this clock follows the first one.
 * When the wall clock has run ahead by more than `MIN_SLEEP_MS` since the last reading, this clock adds the
 * difference as sleep, and calls `slept`: if the wall clock was set instead, less time has passed than it
 * seems (M15, Q6). A wall clock that was set back changes nothing.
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

/** From the cryptographic source, since random names tell instances apart. Insecure contexts have it too. */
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

// Above the rounding of clocks where fingerprinting is resisted (100 ms), below every stall that
// matters (1 s).
const MIN_SLEEP_MS = 500;
