import { expect, it, vi } from 'vitest';
import type { Browser } from '../../../src/engines/tabs/browser.ts';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import type { DoyenNode } from '../../../src/index.ts';
import type { SimPage } from '../../../src/testing/simulator/sim-browser.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

/** Opens pages that each join the same clusters. The first page leads all of them. */
async function open(pageCount: number, clusterCount: number, prepare?: (page: SimPage) => unknown) {
  const harness = new BrowserHarness({ seed: 1, latencyMs: [1, 4] });
  const tabs: { page: SimPage; nodes: DoyenNode[] }[] = [];
  for (let index = 0; index < pageCount; index += 1) {
    const page = harness.page(`tab${index}`);
    prepare?.(page);
    const join = (_: unknown, cluster: number) =>
      createTabsNode({ cluster: `c${cluster}`, id: page.id }, page);
    tabs.push({ page, nodes: Array.from({ length: clusterCount }, join) });
    await harness.run(170);
  }
  await harness.run(5000);
  const [first, second] = tabs as [(typeof tabs)[0], (typeof tabs)[0]];
  return { harness, tabs, first, second };
}

const leadersOf = ({ nodes }: { nodes: DoyenNode[] }) =>
  nodes.map(({ leadership }) => leadership.current?.id);

/** Counts a page's work from now on. While it is hidden, setting an alarm wakes its worker. */
function countWork(page: SimPage) {
  const counts = { messages: 0, timers: 0, alarmsSet: 0, alarmsFired: 0 };
  const [alarm, timer, arrive] = [page.alarm, page.timer, page.arriveMessage];
  const counting = (name: keyof typeof counts, callback: () => void) => () => {
    counts[name] += 1;
    callback();
  };

  page.arriveMessage = (callback) => arrive.call(page, counting('messages', callback));
  page.timer = (callback, ms) => timer.call(page, counting('timers', callback), ms);
  page.alarm = (callback, ms) => {
    counts.alarmsSet += 1;
    return alarm.call(page, counting('alarmsFired', callback), ms);
  };
  return counts;
}

it.each([1, 10])('B7a: ten idle tabs wake 22 times a second, with %i clusters', async (count) => {
  const { harness, tabs } = await open(10, count);
  const [leader, ...followers] = tabs.map(({ page }) => countWork(page));

  // Twenty heartbeats. Round trips are measured only every 30 s.
  await harness.run(18_000);

  // The leader's first alarm was set before the counting began.
  expect(leader).toEqual({ messages: 0, timers: 0, alarmsSet: 20, alarmsFired: 19 });
  expect(followers).toEqual(
    Array(9).fill({ messages: 20, timers: 0, alarmsSet: 20, alarmsFired: 0 }),
  );
});

it('B7a: pages that lead different clusters each keep to one heartbeat and one timer', async () => {
  const { harness, first, second } = await open(2, 2);
  void first.nodes[1]?.leadership.transfer('tab1');
  await harness.run(6000);
  expect(leadersOf(first)).toEqual(['tab0', 'tab1']);
  const counts = [first, second].map(({ page }) => countWork(page));

  await harness.run(9000);

  for (const { messages, timers, alarmsFired } of counts) {
    expect(messages).toBe(10);
    expect(timers + alarmsFired).toBeLessThanOrEqual(10);
  }
});

it('B7a: a hidden leader without a timer worker stays sure of its term', async () => {
  const { harness, first } = await open(1, 1, (page) => page.throttle(1000, { phaseMs: 300 }));
  for (let elapsedMs = 0; elapsedMs < 4000; elapsedMs += 1) {
    await harness.run(1);
    expect(first.nodes[0]?.leadership.isSelf).toBe(true);
  }
});

it.each([
  ['with', 3600],
  ['without', 8000],
])('B7: hidden tabs %s a timer worker replace a hung page in every cluster', async (mode, ms) => {
  const { harness, tabs, first, second } = await open(3, 3, (page) => {
    page.lifecycle('hidden');
    page.throttle(1000, { phaseMs: 300, hasTimerWorker: mode === 'with' });
  });
  await harness.run(20_000);
  expect(leadersOf(second)).toEqual(Array(3).fill('tab0'));
  first.page.pause();
  await harness.run(ms);
  const survivors = tabs.slice(1);
  const successors = leadersOf(second).map((_, cluster) =>
    survivors.filter(({ nodes }) => nodes[cluster]?.leadership.isSelf).map(({ page }) => page.id),
  );
  expect(successors.map(({ length }) => length)).toEqual([1, 1, 1]);
  for (const tab of survivors) expect(leadersOf(tab)).toEqual(successors.flat());
  // Timers that fire once a second are too coarse for the older tab's head start of 0.5 s.
  if (mode === 'with') expect(successors.flat()).toEqual(['tab1', 'tab1', 'tab1']);
  first.page.resume(() => expect(first.nodes.some((it) => it.leadership.isSelf)).toBe(false));
});

it("B7a: a follower's pings keep a leader whose timers fire once a minute in office", async () => {
  const { harness, first, second } = await open(2, 1);
  first.page.throttle(60_000);
  for (let elapsedMs = 0; elapsedMs < 120_000; elapsedMs += 100) {
    await harness.run(100);
    expect(first.nodes[0]?.leadership.isSelf).toBe(true);
  }
  expect(leadersOf(second)).toEqual(['tab0']);
});

it("B7a: a page's clock outlives the node whose timer it was using", async () => {
  const { harness, first, second } = await open(2, 2);
  for (const { nodes } of [first, second]) void nodes.pop()?.leave();
  await harness.run(10_000);
  expect(leadersOf(second)).toEqual(['tab0']);
  first.page.pause();
  await harness.run(3600);
  expect(leadersOf(second)).toEqual(['tab1']);
});

/**
 * Another copy of the library has its own record of the page, which another lock manager brings
 * about.
 */
function forOtherCopy(page: SimPage): Browser {
  const locks = { request: page.locks.request.bind(page.locks), query: () => page.locks.query() };
  return new Proxy<Browser>(page, {
    get(_, key: keyof SimPage) {
      if (key === 'locks') return locks;
      return typeof page[key] === 'function' ? page[key].bind(page) : page[key];
    },
  });
}

it.each([
  ['one copy', (page: SimPage): Browser => page],
  ['two copies', forOtherCopy],
])(
  'B7a: a page that joins a cluster twice hears itself, with %s of the library',
  async (_, copy) => {
    const { harness, first } = await open(1, 1);
    const twin = createTabsNode({ cluster: 'c0', id: 'twin' }, copy(first.page));
    await harness.run(2000);
    const pings = vi.spyOn(first.page, 'arriveMessage');
    await harness.run(20_000);
    expect(twin.leadership.current?.id).toBe('tab0');
    // Without heartbeats, it would take two pings and two answers a second.
    expect(pings.mock.calls.length).toBeLessThanOrEqual(23);
  },
);
