import { onTestFinished, vi } from 'vitest';
import { eventStream } from '../../../src/features/shared/index.ts';
import { fakeTabs } from '../../../src/testing/index.ts';

/** Fake tabs in fake time, with a silent console. */
export function fakeTabsAndTime() {
  vi.useFakeTimers();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const tabs = fakeTabs();
  onTestFinished(() => {
    vi.useRealTimers();
    warn.mockRestore();
    return tabs.close();
  });
  /** Messages between fake tabs take real tasks, so time passes in steps that let them arrive. */
  async function pass(ms: number): Promise<void> {
    for (let elapsed = 0; elapsed < ms; elapsed += STEP_MS) {
      await vi.advanceTimersByTimeAsync(STEP_MS);
      await vi.advanceTimersByTimeAsync(0);
    }
  }
  async function finish<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    for (let step = 0; step < 2000 && !isSettled; step += 1) await pass(STEP_MS);
    if (!isSettled) throw new Error('The promise did not settle');
    return promise;
  }
  return { tabs, warn, pass, finish };
}

/** Returns a function that fires the `online` event in the tabs that are opened from now on. */
export function stubOnline(): () => void {
  const window = new EventTarget();
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
  return () => void window.dispatchEvent(new Event('online'));
}

/** Reads a stream in the background. `end` is `'done'` or the error. */
export function collect<Item>(stream: AsyncIterable<Item>) {
  const reader = { items: [] as Item[], end: undefined as unknown };
  (async () => {
    for await (const item of stream) reader.items.push(item);
    return 'done';
  })()
    .catch((error: unknown) => error)
    .then((end) => Object.assign(reader, { end }));
  return reader;
}

/** A stream that has one item, and then stays open. */
export function emitOne(): AsyncIterable<number> {
  return eventStream((emit) => {
    emit(1);
    return () => undefined;
  });
}

const STEP_MS = 50;
