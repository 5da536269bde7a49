import { expect, it } from 'vitest';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

async function openTab(harness: BrowserHarness, id: string) {
  const page = harness.page(id);
  const node = createTabsNode({ cluster: 'c', id }, page);
  node.addEventListener('fault', () => undefined);
  await harness.run(1000);
  return { page, leadership: node.leadership };
}

/** Announces a tab of protocol version 2, and returns a function that closes it. */
async function openIncompatibleTab(harness: BrowserHarness) {
  const page = harness.page('other');
  const close = harness.hold(page, 'doyen/c/alive/other');
  await harness.run(100);
  page.openChannel('doyen/c/all').postMessage([2, 'other']);
  await harness.run(100);
  return close;
}

it.each(['open', 'closed'])(
  'B8: a hung leader is replaced when a follower of another version is %s',
  async (state) => {
    const harness = new BrowserHarness();
    const leader = await openTab(harness, 'one');
    const follower = await openTab(harness, 'two');
    const close = await openIncompatibleTab(harness);
    if (state === 'closed') close();
    leader.page.pause();
    await harness.run(5000);
    expect(follower.leadership.isSelf).toBe(true);
  },
);

it('B8: an unknown holder keeps the leader lock only while a tab of another version is open', async () => {
  const harness = new BrowserHarness();
  harness.hold(harness.page('unknown'), 'doyen/c/leader');
  const { leadership } = await openTab(harness, 'one');
  const close = await openIncompatibleTab(harness);
  await harness.run(30_000);
  expect(leadership.isSelf).toBe(false);
  close();
  await harness.run(5000);
  expect(leadership.isSelf).toBe(true);
});
