import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { DoyenError } from '../../src/base/error.ts';
import { createTabsNode } from '../../src/engines/tabs/join.ts';
import { shared, sharedFeed } from '../../src/features/shared/index.ts';
import { FencedError } from '../../src/fence/index.ts';
import { reportUncaught } from '../../src/platform/report-uncaught.ts';
import { fakeTabsAndTime } from '../features/shared/fake-time.ts';
import { BrowserHarness } from '../testing/simulator/browser-harness.ts';

const BUG = new TypeError('mail.map is not a function');
const MINUTE = 60_000;
const reportError = vi.fn();
let count = 0;

const bug = (): never => {
  throw BUG;
};

beforeEach(() => {
  reportError.mockClear();
  vi.stubGlobal('indexedDB', {});
  vi.stubGlobal('reportError', reportError);
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
});

function openTab() {
  const harness = new BrowserHarness();
  const page = Object.assign(harness.page('one'), { reportUncaught });
  return { harness, node: createTabsNode({ cluster: 'c' }, page) };
}

it("J11: reports a job's own error once a minute", async () => {
  const { harness, node } = openTab();
  void node.leadership.lead(bug);
  await harness.run(2.5 * MINUTE);
  expect(reportError.mock.calls).toEqual([[BUG], [BUG], [BUG]]);
});

it('J11: reports nothing that a listener hears', async () => {
  const { harness, node } = openTab();
  node.addEventListener('fault', () => undefined);
  void node.leadership.lead(bug);
  await harness.run(MINUTE);
  expect(reportError).not.toHaveBeenCalled();
});

it('J11: only logs on a server, whose reportError() may end the process', async () => {
  vi.stubGlobal('indexedDB', undefined);
  const { harness, node } = openTab();
  void node.leadership.lead(bug);
  await harness.run(1000);
  expect(console.warn).toHaveBeenCalledOnce();
  expect(reportError).not.toHaveBeenCalled();
});

it('J11: does not throw in Node with a fake IndexedDB, where reportError() is missing', () => {
  vi.stubGlobal('reportError', undefined);
  expect(() => reportUncaught(BUG)).not.toThrow();
});

it('J11a: a fence that is down, or has rejected the term, is not a bug', async () => {
  const { harness, node } = openTab();
  void node.leadership.lead(() => undefined, { fences: [{ open: async () => bug() }] });
  void node.leadership.lead(({ token }) => {
    if (token.epoch < 100) throw new FencedError(token, { verdict: 'stale', highestEpoch: 100 });
  });
  await harness.run(MINUTE);
  expect(node.leadership.epoch).toBeGreaterThan(100);
  expect(reportError).not.toHaveBeenCalled();
});

it.each(['interrupted', 'timeout'] as const)(
  'J11a: a call that fails with %s is not a bug',
  async (code) => {
    const { harness, node } = openTab();
    void node.leadership.lead(() => Promise.reject(new DoyenError(code, 'No answer.')));
    await harness.run(1000);
    expect(console.warn).toHaveBeenCalledOnce();
    expect(reportError).not.toHaveBeenCalled();
  },
);

it("J11: reports a factory's own error", async () => {
  fakeTabsAndTime();
  shared(`uncaught-${++count}`, bug, { keyed: false }).subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(50_000);
  expect(reportError.mock.calls).toEqual([[BUG]]);
});

it("J11: reports an error that all of a resource's keys share once, in each test", async () => {
  const resourceOf = shared(`uncaught-${++count}`, bug);
  for (const reports of [1, 2]) {
    const { pass } = fakeTabsAndTime();
    for (let key = 0; key < 50; key += 1) resourceOf(`${key}`).subscribe(() => undefined);
    await pass(20_000);
    expect(reportError).toHaveBeenCalledTimes(reports);
  }
});

it('J11a: an outage is not a bug, even if the factory throws during it', async () => {
  fakeTabsAndTime();
  let attempts = 0;
  const resource = shared(`uncaught-${++count}`, ({ fail }) => {
    if (++attempts > 1) throw new TypeError('Failed to fetch');
    fail(new Error('closed'));
  });
  resource('ada').subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(5 * MINUTE);
  expect(attempts).toBeGreaterThan(20);
  expect(reportError).not.toHaveBeenCalled();
});

it.each([shared, sharedFeed])('J11b: onFault replaces the report and the log', async (define) => {
  fakeTabsAndTime();
  const onFault = vi.fn();
  define(`uncaught-${++count}`, bug, { onFault })('ada').listen(() => undefined, {
    onGap: () => 0,
    onError: () => undefined,
  });
  await vi.advanceTimersByTimeAsync(50_000);
  expect(onFault.mock.calls).toEqual([
    [{ code: 'service-failed', message: expect.stringContaining(BUG.message), cause: BUG }],
  ]);
  expect(console.warn).not.toHaveBeenCalled();
  expect(reportError).not.toHaveBeenCalled();
});

it("J11: reports a throw in a topic's handler, but not its fail()", async () => {
  fakeTabsAndTime();
  const resource = shared(`uncaught-${++count}`, ({ onTopic }) => {
    onTopic(({ topic, fail }) => (topic === 'bug' ? bug() : fail(new Error('refused'))));
  });
  for (const topic of ['bug', 'refused']) resource('ada').listen(() => undefined, { topic });
  await vi.advanceTimersByTimeAsync(5 * MINUTE);
  expect(reportError.mock.calls).toEqual([[BUG]]);
});

it("J11a: a feed's snapshot that cannot be loaded is only logged", async () => {
  fakeTabsAndTime();
  sharedFeed(`uncaught-${++count}`, () => undefined)('ada').listen(() => undefined, { onGap: bug });
  await vi.advanceTimersByTimeAsync(5 * MINUTE);
  expect(reportError.mock.calls).toEqual([]);
  expect(console.warn).toHaveBeenCalledOnce();
});

it.each([undefined, vi.fn()])(
  'J11: many topics that fail together do not flood',
  async (onFault) => {
    fakeTabsAndTime();
    let requests = 0;
    const resource = shared(
      `uncaught-${++count}`,
      ({ onTopic }) => onTopic(() => Promise.reject(new Error(`Request ${++requests} failed`))),
      { ...(onFault && { onFault }) },
    );
    for (let topic = 0; topic < 50; topic += 1)
      resource('ada').listen(() => undefined, { topic: `${topic}` });
    await vi.advanceTimersByTimeAsync(50_000);
    expect(onFault ?? reportError).toHaveBeenCalledTimes(5);
    expect(reportError).toHaveBeenCalledTimes(onFault ? 0 : 5);
  },
);
