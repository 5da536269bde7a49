import { expect, it } from 'vitest';
import { createTabsNode } from '../../src/tabs/join.ts';
import { BrowserStage } from '../sim/browser-stage.ts';

async function openTab(stage: BrowserStage, id: string) {
  const page = stage.page(id);
  const node = createTabsNode({ cluster: 'c', id }, page);
  node.addEventListener('fault', () => undefined);
  await stage.run(1000);
  return { page, leadership: node.leadership };
}

/** Announces a tab of protocol version 2, and returns a function that closes it. */
async function openIncompatibleTab(stage: BrowserStage) {
  const page = stage.page('other');
  const close = stage.hold(page, 'doyen/c/alive/other');
  await stage.run(100);
  page.openChannel('doyen/c/all').postMessage([2, 'other']);
  await stage.run(100);
  return close;
}

it.each(['open', 'closed'])(
  'B8: a hung leader is replaced when a follower of another version is %s',
  async (state) => {
    const stage = new BrowserStage();
    const leader = await openTab(stage, 'one');
    const follower = await openTab(stage, 'two');
    const close = await openIncompatibleTab(stage);
    if (state === 'closed') close();
    leader.page.pause();
    await stage.run(5000);
    expect(follower.leadership.isSelf).toBe(true);
  },
);

it('B8: an unknown holder keeps the leader lock only while a tab of another version is open', async () => {
  const stage = new BrowserStage();
  stage.hold(stage.page('unknown'), 'doyen/c/leader');
  const { leadership } = await openTab(stage, 'one');
  const close = await openIncompatibleTab(stage);
  await stage.run(30_000);
  expect(leadership.isSelf).toBe(false);
  close();
  await stage.run(5000);
  expect(leadership.isSelf).toBe(true);
});
