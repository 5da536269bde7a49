// No event tells a page that it was paused in `print()` or at a breakpoint, but its nodes' alarms
// are late afterward. A timer that only looked for pauses would keep a quiet room awake (M26).

const listeners = new Set<() => void>();

/** Calls `listener` whenever a pause has made one of this page's alarms late. */
export function watchPauses(listener: () => void, signal: AbortSignal): void {
  listeners.add(listener);
  signal.addEventListener('abort', () => listeners.delete(listener));
}

/** Wraps the callback of an alarm that is being set, so that it reports a pause if it is late. */
export function noticingPauses(callback: () => void, delayMs: number): () => void {
  const dueAt = performance.now() + delayMs;

  return () => {
    if (performance.now() - dueAt >= PAUSE_MS) {
      for (const listener of listeners) listener();
    }
    callback();
  };
}

/** Without the timer worker, a hidden page's alarms can be up to this late without any pause. */
const PAUSE_MS = 1000;
