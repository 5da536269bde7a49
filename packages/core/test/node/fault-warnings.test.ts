import { expect, it, onTestFinished, vi } from 'vitest';
import { createTabsNode } from '../../src/engines/tabs/join.ts';
import { ReportEvent } from '../../src/node/event.ts';
import { BrowserHarness } from '../testing/simulator/browser-harness.ts';

function setup() {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const harness = new BrowserHarness();
  const node = createTabsNode({ cluster: 'c' }, harness.page('one'));
  let count = 0;
  /** Dispatches a fault and returns whether it was logged. */
  const warns = (code = 'test', message = `fault ${++count}`) => {
    warn.mockClear();
    node.dispatchEvent(new ReportEvent({ type: 'fault', code, message }));
    return warn.mock.calls.length > 0;
  };
  return { harness, node, warn, warns };
}

it('logs an unhandled fault with its cause', async () => {
  const { harness, warn } = setup();
  const cause = new Error('Disk full');
  const page = harness.page('two');
  page.count = () => Promise.reject(cause);
  createTabsNode({ cluster: 'd' }, page);
  await harness.run(1000);
  expect(warn.mock.calls).toEqual([
    ['%s', expect.stringContaining('storage-failed in cluster "d"'), cause],
  ]);
});

it('tracks duplicate, capturing and removed listeners', () => {
  const { node, warns } = setup();
  const listener = vi.fn();
  for (const capture of [false, false, true]) node.addEventListener('fault', listener, { capture });
  expect(warns()).toBe(false);
  expect(listener.mock.contexts).toEqual([node, node]);
  node.removeEventListener('fault', listener);
  expect(warns()).toBe(false);
  node.removeEventListener('fault', listener, { capture: true });
  expect(warns()).toBe(true);
});

it('tracks listeners with once or a signal', () => {
  const { node, warns } = setup();
  const listener = { handleEvent: vi.fn() };
  node.addEventListener('fault', listener, { once: true });
  expect([warns(), warns()]).toEqual([false, true]);
  const controller = new AbortController();
  node.addEventListener('fault', listener, { signal: controller.signal });
  expect(warns()).toBe(false);
  controller.abort();
  expect(warns()).toBe(true);
  node.addEventListener('fault', listener, { signal: controller.signal });
  expect(warns()).toBe(true);
  expect(listener.handleEvent).toHaveBeenCalledTimes(2);
});

it('logs at most five distinct messages per code and minute', async () => {
  const { harness, warns } = setup();
  expect(Array.from({ length: 100 }, () => warns('a')).filter(Boolean)).toHaveLength(5);
  expect([warns('b', 'same'), warns('b', 'same')]).toEqual([true, false]);
  await harness.run(60_000);
  expect([warns('a'), warns('b', 'same')]).toEqual([true, true]);
});
