import { expect, it, onTestFinished, vi } from 'vitest';
import { TaskSignal } from '../../src/features/shared/worker/task-signal.ts';
import { nextTask } from '../../src/platform/next-task.ts';

/** Replaces `MessageChannel` with one whose messages arrive only when the test delivers them. */
function holdMessages() {
  const ports: { onmessage?: (() => void) | null; close(): void }[] = [];
  vi.stubGlobal(
    'MessageChannel',
    class {
      readonly port1 = { close: () => undefined };
      readonly port2 = { postMessage: () => ports.push(this.port1) };
    },
  );
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  return ports;
}

it.each([
  ['arrives', 0],
  ['is late', 1000],
])('B12: in a browser, a task whose message %s runs once', (_, delayMs) => {
  vi.stubGlobal('indexedDB', {});
  const ports = holdMessages();
  const task = vi.fn();
  nextTask(task);

  vi.advanceTimersByTime(delayMs);
  expect(task).toHaveBeenCalledTimes(delayMs === 0 ? 0 : 1);
  ports[0]?.onmessage?.();
  expect([task.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0]);
});

it("B12: a worker's task signal replaces a channel that has lost a message", async () => {
  vi.stubGlobal('indexedDB', {});
  const ports = holdMessages();
  const signal = new TaskSignal();
  const lost = signal.next();
  vi.advanceTimersByTime(1000);
  await lost;

  void signal.next();
  expect(new Set(ports).size).toBe(2);
});

it("B12: outside a browser, a task does not show among an application's fake timers", () => {
  holdMessages();
  nextTask(() => undefined);
  expect(vi.getTimerCount()).toBe(0);
});
