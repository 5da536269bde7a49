import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { systemBrowser } from '../../../src/engines/tabs/system-browser.ts';
import { blobWorker, setTimerWorker, WorkerTimer } from '../../../src/platform/worker-timer.ts';

// The backoff belongs to the page, which the tests of one process share.
beforeEach(() => setTimerWorker(blobWorker));

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('L4: an infinite timer does not fire immediately', () => {
  vi.useFakeTimers();
  const ring = vi.fn();
  systemBrowser({} as LockManager).timer(ring, Number.POSITIVE_INFINITY);
  vi.advanceTimersByTime(60_000);
  expect(ring).not.toHaveBeenCalled();
});

it('B3: a blocked worker is reported once, however often the page is hidden', () => {
  const page = Object.assign(new EventTarget(), { visibilityState: 'hidden' });
  const refuse = vi.fn(function Worker() {
    throw new Error('refused');
  });
  vi.stubGlobal('document', page);
  vi.stubGlobal('window', new EventTarget());
  vi.stubGlobal('Worker', refuse);
  const onfault = vi.fn();
  const end = new AbortController();
  const browser = Object.assign(systemBrowser({} as LockManager), { onfault });
  browser.watchPage(() => undefined, end.signal);
  for (const visibilityState of ['visible', 'hidden', 'visible', 'hidden']) {
    Object.assign(page, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
  }
  end.abort();
  expect(refuse).toHaveBeenCalled();
  expect(onfault.mock.calls).toEqual([
    ['no-worker-timers', expect.stringContaining('worker-src blob:')],
  ]);
});

it('B3: a worker that failed to start is tried again later', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const [worker, onBlocked] = [{ postMessage: vi.fn(), terminate: vi.fn() }, vi.fn()];
  const start = vi.fn(function Worker() {
    if (start.mock.calls.length < 3) throw new Error('refused');
    return worker;
  });
  vi.stubGlobal('document', Object.assign(new EventTarget(), { visibilityState: 'hidden' }));
  vi.stubGlobal('Worker', start);
  const timers = new WorkerTimer(onBlocked);
  onTestFinished(() => {
    timers.close();
    vi.useRealTimers();
  });
  for (let second = 0; second <= 30; second += 1) {
    expect(worker.postMessage).not.toHaveBeenCalled();
    timers.set(() => undefined, 1000);
    vi.advanceTimersByTime(1000);
  }
  expect(worker.postMessage).toHaveBeenCalledOnce();
  expect(onBlocked).toHaveBeenCalledOnce();
});
