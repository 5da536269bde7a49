import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Alarm, blobWorker, setTimerWorker } from '../../src/platform/worker-timer.ts';

/** A page that a test hides and shows. */
class Page extends EventTarget {
  visibilityState = 'visible';

  show(isShown: boolean): void {
    this.visibilityState = isShown ? 'visible' : 'hidden';
    this.dispatchEvent(new Event('visibilitychange'));
  }
}

class FakeWorker {
  static made: FakeWorker[] = [];
  readonly requests: (readonly [id: number, ms: number])[] = [];
  isTerminated = false;
  onmessage: ((event: { data: number }) => void) | undefined;
  onerror: ((event: Event) => void) | undefined;

  constructor() {
    FakeWorker.made.push(this);
  }

  postMessage(message: readonly [number, number]): void {
    this.requests.push(message);
  }

  terminate(): void {
    this.isTerminated = true;
  }

  /** Fires every requested timer immediately. */
  fireAll(): void {
    for (const [data] of this.requests.splice(0)) this.onmessage?.({ data });
  }
}

// Alarms watch the first document they see, so the tests share one.
const page = new Page();

beforeEach(() => {
  vi.useFakeTimers();
  FakeWorker.made = [];
  vi.stubGlobal('document', page);
  vi.stubGlobal('Worker', FakeWorker);
  // Another file's blocked worker would otherwise leave the page in its backoff.
  setTimerWorker(blobWorker);
});

afterEach(() => {
  page.show(true);
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test("W5: a worker fires a hidden page's alarms, including those set earlier", () => {
  const fired: string[] = [];
  new Alarm(() => fired.push('before'), 9_000);
  new Alarm(() => fired.push('cancelled'), 9_000).cancel();
  expect(FakeWorker.made).toEqual([]);
  vi.advanceTimersByTime(1_000);
  page.show(false);
  new Alarm(() => fired.push('after'), 5_000);
  const [worker, ...others] = FakeWorker.made;
  expect(others).toEqual([]);
  expect(worker?.requests.map(([, ms]) => ms)).toEqual([8_000, 5_000]);
  worker?.fireAll();
  expect(fired).toEqual(['before', 'after']);
  vi.advanceTimersByTime(60_000);
  expect(fired.length).toBe(2);
  page.show(true);
  expect(worker?.isTerminated).toBe(true);
});

test('W5: alarms try a blocked worker once, then fall back to plain timers', () => {
  let fired = 0;
  page.show(false);
  new Alarm(() => (fired += 1), 1_000);
  FakeWorker.made[0]?.onerror?.(new Event('error'));
  page.show(true);
  page.show(false);
  new Alarm(() => (fired += 1), 1_000);
  vi.advanceTimersByTime(1_000);
  expect([fired, FakeWorker.made.length]).toEqual([2, 1]);
});
