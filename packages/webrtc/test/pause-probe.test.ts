import { expect, it, onTestFinished, vi } from 'vitest';
import { PauseProbe } from '../src/pause-probe.ts';

/** A link that has been silent for 2.5 s. `finishClose()` stands for the other browser's answer. */
function setUp() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const link = { receivedAtMs: performance.now(), canReopen: true, closeCount: 0 };
  const paused = vi.fn();
  let spare: EventTarget & { readyState: string };

  function open() {
    if (!link.canReopen) throw new DOMException('The id is in use', 'OperationError');
    const close = () => {
      spare.readyState = 'closing';
      link.closeCount += 1;
    };
    spare = Object.assign(new EventTarget(), { readyState: 'open', close });
    return spare;
  }
  function finishClose(afterMs = 80): void {
    vi.advanceTimersByTime(afterMs);
    spare.dispatchEvent(new Event('close'));
  }
  function receive(): void {
    vi.advanceTimersByTime(1);
    link.receivedAtMs = performance.now();
  }

  const probe = new PauseProbe({ open, receivedAtMs: () => link.receivedAtMs, paused });
  vi.advanceTimersByTime(2500);
  return { link, probe, paused, finishClose, receive };
}

it('W23: reports a prompt close, once in each silence', () => {
  const { link, probe, paused, finishClose, receive } = setUp();
  for (const count of [1, 2]) {
    probe.probe();
    finishClose();
    probe.probe();
    expect([link.closeCount, paused.mock.calls.length]).toEqual([count, count]);

    receive();
    vi.advanceTimersByTime(2500);
  }
});

it('W23a: ignores a close that a frame precedes', () => {
  const { probe, paused, finishClose, receive } = setUp();
  probe.probe();
  receive();
  finishClose();
  expect(paused).not.toHaveBeenCalled();
});

it('W23a: ignores a slow close', () => {
  const { probe, paused, finishClose } = setUp();
  probe.probe();
  finishClose(450);
  expect(paused).not.toHaveBeenCalled();
});

it('W23a: ignores a close that has not waited for the other end, as in Firefox 141', () => {
  const { link, probe, paused, finishClose, receive } = setUp();
  link.canReopen = false;
  probe.probe();
  finishClose(0);

  receive();
  probe.probe();
  expect([link.closeCount, paused.mock.calls]).toEqual([1, []]);
});

it('W23b: does not ask a page that has closed the channel itself', () => {
  const { link, probe, paused, finishClose } = setUp();
  finishClose();
  probe.probe();
  expect([link.closeCount, paused.mock.calls]).toEqual([0, []]);
});

it('W23b: closes the channel if it is pinged although it has been sending', () => {
  const { link, probe, paused, finishClose } = setUp();
  probe.onPing();
  expect(link.closeCount).toBe(0);

  probe.onSend();
  probe.onPing();
  finishClose();
  expect([link.closeCount, paused.mock.calls]).toEqual([1, []]);
});
