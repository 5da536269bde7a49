import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  Alarm,
  blobWorker,
  setTimerWorker,
  type TimerWorker,
  WORKER_SCRIPT,
  WorkerTimer,
} from '../../src/platform/worker-timer.ts';

/** A fake worker that replies on demand. */
class HandWorker implements TimerWorker {
  onmessage: Worker['onmessage'] = null;
  onerror: Worker['onerror'] = null;
  readonly told: unknown[] = [];
  isTerminated = false;

  postMessage(message: unknown): void {
    this.told.push(message);
  }

  terminate(): void {
    this.isTerminated = true;
  }

  answer(id: number): void {
    this.onmessage?.call(this as unknown as Worker, new MessageEvent('message', { data: id }));
  }

  fail(message: string): void {
    const event = Object.assign(new Event('error', { cancelable: true }), { message });
    this.onerror?.call(this as unknown as Worker, event as ErrorEvent);
  }
}

describe('timers of a hidden page', () => {
  const page = { visibilityState: 'hidden' };
  const workers: HandWorker[] = [];
  const problems: string[] = [];
  const fired: string[] = [];
  let timers: WorkerTimer;

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    vi.stubGlobal('document', page);
    page.visibilityState = 'hidden';
    for (const list of [workers, problems, fired]) list.length = 0;
    setTimerWorker(make);
    timers = new WorkerTimer((why) => problems.push(why));
  });

  afterEach(() => {
    setTimerWorker(blobWorker);
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });

  function make(): HandWorker {
    const worker = new HandWorker();
    workers.push(worker);
    return worker;
  }

  it("B3a: an alarm does not start a worker that has just failed for the page's node", () => {
    timers.set(() => undefined, 1000);
    workers[0]?.fail('blocked');
    new Alarm(() => fired.push('alarm'), 1000);
    vi.advanceTimersByTime(1000);
    expect([workers.length, fired]).toEqual([1, ['alarm']]);
  });

  it('B3a: each later node learns of a blocked worker, and does not lengthen the wait', () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    onTestFinished(() => now.mockRestore());
    for (const each of [timers, new WorkerTimer((why) => problems.push(why))]) {
      each.set(() => undefined, 1000);
      workers.at(-1)?.fail('blocked');
    }
    expect(problems).toHaveLength(2);

    now.mockReturnValue(10_000);
    timers.set(() => undefined, 1000);
    expect(workers).toHaveLength(3);
  });

  it("B3a: once a later node's worker answers, the others use it too", () => {
    timers.set(() => undefined, 1000);
    workers[0]?.fail('offline');
    new WorkerTimer((why) => problems.push(why)).set(() => undefined, 0);
    workers[1]?.answer(1);
    timers.set(() => undefined, 1000);
    expect(workers[1]?.told).toHaveLength(2);
  });

  it.each([
    ['WORKER_SCRIPT', WORKER_SCRIPT, 1],
    [
      'a script that cannot cancel',
      'onmessage = ({ data: [id, ms] }) => setTimeout(() => postMessage(id), ms);',
      10,
    ],
  ])('B3, B7a: a timer that keeps being replaced fires once, with %s', (_, script, wakeCount) => {
    const worker = new HandWorker();
    const answer = vi.fn((id: number) => worker.answer(id));
    const start = new Function('postMessage', `let onmessage; ${script} return onmessage;`);
    const onmessage = start(answer);
    worker.postMessage = (data) => onmessage({ data });
    setTimerWorker(() => worker);
    const replaced = new WorkerTimer();

    let cancel: (() => void) | undefined;
    for (let beat = 0; beat < 10; beat += 1) {
      cancel?.();
      cancel = replaced.set(() => fired.push(`timer ${beat}`), 1250);
      vi.advanceTimersByTime(900);
    }
    vi.advanceTimersByTime(1000);

    expect(fired).toEqual(['timer 9']);
    expect(answer).toHaveBeenCalledTimes(wakeCount);
  });

  it('B3: the worker fires them, and the plain timer does not fire again', () => {
    timers.set(() => fired.push('one'), 100.2);
    expect(workers[0]?.told).toEqual([[0, 101, undefined]]);
    workers[0]?.answer(0);
    expect(fired).toEqual(['one']);
    vi.advanceTimersByTime(200);
    workers[0]?.answer(0);
    expect(fired).toEqual(['one']);
  });

  it('B3: the plain timer fires where the worker does not, and the worker does not fire again', () => {
    timers.set(() => fired.push('one'), 100);
    vi.advanceTimersByTime(100);
    workers[0]?.answer(0);
    expect(fired).toEqual(['one']);
  });

  it('B3: a canceled timer never fires', () => {
    const cancel = timers.set(() => fired.push('one'), 100);
    cancel();
    cancel();
    workers[0]?.answer(0);
    vi.advanceTimersByTime(200);
    expect(fired).toEqual([]);
  });

  it('B3: one worker serves all timers, and a visible page or a process has none', () => {
    page.visibilityState = 'visible';
    timers.set(() => fired.push('visible'), 10);
    vi.stubGlobal('document', undefined);
    timers.set(() => fired.push('process'), 10);
    expect(workers).toHaveLength(0);
    vi.stubGlobal('document', page);
    page.visibilityState = 'hidden';
    timers.set(() => fired.push('hidden'), 10);
    timers.set(() => fired.push('hidden too'), 10);
    expect(workers).toHaveLength(1);
    vi.advanceTimersByTime(10);
    expect(fired).toEqual(['visible', 'process', 'hidden', 'hidden too']);
  });

  it('B3: a worker failure is reported once, and plain timers take over', () => {
    timers.set(() => fired.push('one'), 100);
    workers[0]?.fail('blocked by the policy of the page');
    timers.set(() => fired.push('two'), 100);
    workers[0]?.fail('again');
    expect(workers).toHaveLength(1);
    expect(workers[0]?.isTerminated).toBe(true);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toContain('blocked by the policy of the page');
    vi.advanceTimersByTime(100);
    expect(fired).toEqual(['one', 'two']);
    setTimerWorker(() => {
      throw new DOMException('denied', 'SecurityError');
    });
    const refused = new WorkerTimer((why) => problems.push(why));
    refused.set(() => fired.push('three'), 100);
    vi.advanceTimersByTime(100);
    expect(fired).toEqual(['one', 'two', 'three']);
    expect(problems[1]).toContain('SecurityError: denied');
  });

  it('B3b: setTimerWorker(false) creates no worker and reports no problem', () => {
    setTimerWorker(false);
    const plain = new WorkerTimer((why) => problems.push(why));
    plain.set(() => fired.push('one'), 100);
    vi.advanceTimersByTime(100);
    expect([fired, problems, workers]).toEqual([['one'], [], []]);
  });

  it('B3b: alarms use the chosen worker, even after an earlier one was blocked', () => {
    new Alarm(() => fired.push('blocked'), 100);
    workers[0]?.fail('blocked by the policy of the page');
    setTimerWorker(make);
    new Alarm(() => fired.push('chosen'), 100);
    workers[1]?.answer(0);
    expect(fired).toEqual(['chosen']);
  });

  it('B3: the last alarm ends the worker, unless another replaces it', async () => {
    new Alarm(() => fired.push('canceled'), 100).cancel();
    new Alarm(() => fired.push('replacement'), 100);
    await Promise.resolve();
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([false]);
    workers[0]?.answer(1);
    await Promise.resolve();
    const later = new Alarm(() => fired.push('later'), 100);
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, false]);
    later.cancel();
    await Promise.resolve();
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, true]);
    expect(fired).toEqual(['replacement']);
  });

  it('setTimerWorker() rejects a URL', () => {
    expect(() => setTimerWorker('/timers.js' as never)).toThrow(
      'setTimerWorker(): createWorker must be a function',
    );
  });

  it('B3: close() terminates the worker, and timers still fire', () => {
    timers.set(() => fired.push('one'), 100);
    timers.close();
    timers.set(() => fired.push('two'), 100);
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true]);
    vi.advanceTimersByTime(100);
    expect([fired, problems]).toEqual([['one', 'two'], []]);
  });

  it('B3: instances share one worker, which ends when the last of them closes', () => {
    const [one, two] = [new WorkerTimer(), new WorkerTimer()];
    one.set(() => fired.push('one'), 100);
    two.set(() => fired.push('two'), 100);
    workers[0]?.answer(1);
    expect(fired).toEqual(['two']);
    one.close();
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([false]);
    two.close();
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true]);
  });
});
