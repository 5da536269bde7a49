import { MAX_TIMER_MS } from '../platform/host.ts';
import { nextTask } from '../platform/next-task.ts';
import type { Browser, TabChannel } from './browser.ts';
import { countEpoch } from './count-epoch.ts';

/** The browser that this page or worker runs in. */
export function systemBrowser(locks: Browser['locks']): Browser {
  const browser: Browser = {
    locks,
    openChannel: (name) => new BroadcastChannel(name) as TabChannel,
    count: countEpoch,
    now: () => performance.now(),
    wallNow: () => Date.now(),
    uid: () => crypto.randomUUID(),
    timer: (callback, delayMs) => {
      const timer = setTimeout(callback, Math.min(delayMs, MAX_TIMER_MS));
      return () => clearTimeout(timer);
    },
    nextTask,
    watchPage: (listener, signal) => {
      const ticks = new HiddenTicks(() => browser.onfault?.('no-worker-timers', SLOW_TIMERS));
      signal.addEventListener('abort', () => ticks.stop());
      if (typeof document === 'undefined') return;
      const shown = (): void => {
        const { visibilityState } = document;
        if (visibilityState === 'hidden') ticks.start(() => listener('tick'));
        else ticks.stop();
        listener(visibilityState);
      };
      const on = (target: EventTarget, type: string, heard: (event: never) => void): void =>
        target.addEventListener(type, heard as EventListener, { signal });
      on(document, 'visibilitychange', shown);
      on(document, 'freeze', () => listener('freeze'));
      on(document, 'resume', () => listener('resume'));
      // `beforeunload` and `unload` are never used: they keep pages out of the back/forward cache.
      on(window, 'pagehide', ({ persisted }: PageTransitionEvent) =>
        listener(persisted ? 'cached' : 'pagehide'),
      );
      on(window, 'pageshow', () => listener('resume'));
      if (document.visibilityState === 'hidden') shown();
    },
  };
  return browser;
}

/**
 * Browsers slow down the timers of hidden pages to one a second, later to one a minute, but not those
 * of workers: so a worker wakes the page while it is hidden.
 */
class HiddenTicks {
  /** Called when the browser refuses the page a worker; `null` from then on, as it would do so again. */
  #refused: (() => void) | null;
  #worker: Worker | null = null;

  constructor(refused: () => void) {
    this.#refused = refused;
  }

  start(tick: () => void): void {
    if (!this.#refused) return;
    const address = URL.createObjectURL(new Blob([`setInterval(postMessage, ${TICK_MS}, 0)`]));
    try {
      this.#worker ??= new Worker(address);
      this.#worker.onmessage = tick;
      this.#worker.onerror = (event) => {
        // It is dealt with here; otherwise it would be an error of the page as well.
        event.preventDefault();
        this.#refuse();
      };
    } catch {
      this.#refuse();
    }
    URL.revokeObjectURL(address);
  }

  stop(): void {
    this.#worker?.terminate();
    this.#worker = null;
  }

  #refuse(): void {
    this.#refused?.();
    this.#refused = null;
  }
}

const SLOW_TIMERS = 'hidden pages are slow here: allow worker-src blob:';
const TICK_MS = 500;
