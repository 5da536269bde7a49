import { expect, it, vi } from 'vitest';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import { simulateFeed } from '../../features/shared/simulated-feed.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

it('B8e: shared() does not wait for a frozen tab, which follows once it thaws', async () => {
  const { sim, onConnect, traffic, seen } = simulateFeed({ nodes: 2 });
  await sim.run(1_000);
  sim.freeze('n1');
  sim.crash('n2');
  await sim.run(1_000);
  onConnect.mockClear();
  sim.restart('n2');
  await sim.run(99);
  expect(onConnect.mock.calls).toEqual([['n2']]);
  await traffic(30);
  sim.resume('n1');
  await sim.run(5_000);
  expect(seen.get('n1')).toContain('value 3');
  expect(onConnect).toHaveBeenCalledOnce();
});

it('B8e: a new tab waits for one that has thawed and is only busy', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('busy');
  createTabsNode({ cluster: 'c' }, page);
  await harness.run(1_000);
  page.lifecycle('freeze');
  page.lifecycle('resume');
  await harness.run(1_000);
  page.pause();
  const node = createTabsNode({ cluster: 'c' }, harness.page('new'));
  await harness.run(1_400);
  expect(node.state).toBe('joining');
});

it.each([
  ['cached', 'freeze'],
  ['freeze', 'cached'],
  ['freeze', 'pagehide'],
] as const)('B2b: a page holds no lock after %s and %s', async (...events) => {
  const harness = new BrowserHarness();
  const page = harness.page('only');
  // The simulator has no back/forward cache, so the test delivers the events itself.
  const watchPage = vi.spyOn(page, 'watchPage');
  createTabsNode({ cluster: 'c' }, page);
  await harness.run(1_000);
  for (const event of events) {
    for (const [listener] of watchPage.mock.calls) listener(event);
    await harness.run(100);
  }
  expect(harness.browser.manager.snapshot().held).toEqual([]);
});
