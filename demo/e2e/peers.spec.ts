import { createSecret } from '@doyen/webrtc';
import { expectAccessible } from './accessibility.ts';
import type { Tab } from './tab.ts';
import { agree, expect, test } from './tabs.ts';

/** Thousands of small tiles, so that the picture outlasts each test. */
const ENDLESS_WORK = '?peers=0&tile=16&iterations=100000';

test('Close, Crash and Hang on a leading peer each cause a failover that loses no tile', async ({
  tabs,
}) => {
  tabs.expectedErrors = /leader-stalled/;
  const tab = await tabs.open({ query: '?peers=4&picture=small&tile=64&iterations=20' });
  await expect.poll(() => tab.members()).toHaveLength(5);
  await tab.hasCompleted();

  for (const fault of ['Close', 'Crash', 'Hang']) {
    // Peers lead in preference to their tab.
    const { leader, epoch } = await tab.leadership();
    const victim = String(leader);
    const before = await acceptedTiles(tab);
    const row = tab.page.locator(`[data-peer="${victim}"]`);
    await row.getByRole('button', { name: fault }).click();
    await expect.poll(async () => (await tab.leadership()).epoch).toBeGreaterThan(epoch);

    if (fault === 'Hang') {
      await expect(row.getByRole('button', { name: fault })).toBeEnabled();
    } else {
      await expect(row).toHaveCount(0);
      await expect.poll(() => tab.members()).not.toContain(victim);
    }
    await expect.poll(() => acceptedTiles(tab)).toEqual(expect.arrayContaining(before));
    await contributesToNewPicture(tab, fault === 'Hang' ? victim : await tab.id());
  }
});

for (const place of ['the same browser', 'another browser']) {
  test(`a tab in ${place} takes over as soon as the first tab closes with its peers`, async ({
    tabs,
  }) => {
    const query = '?picture=small&tile=128&iterations=20';
    const first = await tabs.open({ query });
    await expect.poll(() => first.members()).toHaveLength(3);
    await first.hasCompleted();
    const tiles = await acceptedTiles(first);

    const browser = place === 'the same browser' && { context: first.page.context() };
    const second = await tabs.open({ query, ...browser });
    await expect.poll(() => second.members()).toHaveLength(6);
    await second.hasCompleted();
    await expect.poll(async () => (await second.leadership()).leader).toBe(await first.id());

    // A time limit would fail on a loaded machine. What makes a failover slow is waiting for one
    // of the closed tab's peers, which cannot happen if only the two tabs are candidates.
    const candidates = () =>
      second.page.evaluate(() =>
        globalThis.doyen?.members.filter(({ candidate }) => candidate).map(({ id }) => id),
      );
    await expect.poll(candidates).toEqual([await first.id(), await second.id()].sort());
    const { epoch } = await second.leadership();

    await first.page.close();
    await expect.poll(async () => (await second.leadership()).epoch).toBeGreaterThan(epoch);
    expect(await acceptedTiles(second)).toEqual(tiles);

    // With one tab left, a peer leads again.
    await expect(second.page.locator('[data-peer] .badge.leader:visible')).toHaveCount(1);
    const { revision, total } = await second.progress();
    await second.click('New picture');
    await second.hasDone(total, revision + 1);
  });
}

test('a peer works for another browser’s leader in a private room', async ({ tabs }) => {
  const room = { cluster: `room=${createSecret()}`, query: ENDLESS_WORK };
  const [leader, host] = [await tabs.open(room), await tabs.open(room)];
  const { epoch } = await agree([leader, host]);
  const peer = await host.addPeer();
  await contributes(leader, peer, epoch);
  expect(await leader.linkTo(peer)).toBe('relayed');
});

test('a peer keeps the picture while its tab leaves and joins again', async ({ tabs }) => {
  const tab = await tabs.open({ query: ENDLESS_WORK });
  await contributes(tab, await tab.addPeer(), 1);
  const [before, former] = [await acceptedTiles(tab), await tab.id()];
  await tab.click('Leave');
  await tab.click('Join again');
  await expect.poll(() => tab.id()).not.toBe(former);
  await expect.poll(() => acceptedTiles(tab)).toEqual(expect.arrayContaining(before));
});

test('the peer list is accessible and fits a phone', async ({ tabs }) => {
  const tab = await tabs.open();
  await tab.addPeer();
  await expectAccessible(tab.page);
  await tab.page.setViewportSize({ width: 390, height: 844 });
  expect(await tab.page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

/** Starts pictures until one has a tile by `member`. Others may finish a small one without it. */
async function contributesToNewPicture(tab: Tab, member: string): Promise<void> {
  const authors = async () => {
    const { revision, total } = await tab.progress();
    await tab.click('New picture');
    await tab.hasDone(total, revision + 1);
    return (await tab.progress()).tiles.map(({ by }) => by);
  };
  await expect.poll(authors).toContain(member);
}

/** Waits until `tab` has a tile that `member` computed in `minEpoch` or later. */
async function contributes(tab: Tab, member: string, minEpoch: number): Promise<void> {
  const hasTile = async () =>
    (await tab.progress()).tiles.some(({ by, epoch }) => by === member && epoch >= minEpoch);
  await expect.poll(hasTile).toBe(true);
}

async function acceptedTiles(tab: Tab): Promise<string[]> {
  return (await tab.progress()).tiles.map(({ id, epoch, by }) => `${id} in ${epoch} by ${by}`);
}
