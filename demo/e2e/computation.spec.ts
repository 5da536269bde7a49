import type { Progress } from '../src/computation/progress.ts';
import type { Tab } from './tab.ts';
import { agree, expect, split, type Tabs, test } from './tabs.ts';

/** Takes one tab several seconds, which leaves time to interrupt it. */
const LONG_WORK = '?peers=0&picture=small&iterations=10000';
/** The leader assigns two tiles at a time to each of three tabs. */
const MAX_IN_FLIGHT = 6;

test('all tabs share the work and show the complete picture', async ({ tabs }) => {
  const { all } = await openAtWork(tabs);
  const [progress] = await Promise.all(all.map((tab) => tab.hasCompleted()));
  expect(new Set(progress?.tiles.map(({ by }) => by)).size).toBeGreaterThan(1);
  await showTheSame(all);
});

test('E4, M5: the picture survives the crash of its leader', async ({ tabs }) => {
  const { leader, others } = await openAtWork(tabs);
  const { epoch } = await leader.leadership();
  const before = await checkpointOf(others);
  await leader.crashRenderer();

  for (const tab of others) {
    await expect.poll(async () => (await tab.leadership()).epoch).toBeGreaterThan(epoch);
    expectNothingLost(before, await tab.hasCompleted());
  }
  await showTheSame(others);
  await showTheSame([...others, await tabOfItsOwn(tabs)]);
});

test('E4, M7: the picture survives closing the leader’s tab', async ({ tabs }) => {
  const { leader, others } = await openAtWork(tabs);
  const before = await checkpointOf(others);
  await leader.page.close();
  for (const tab of others) expectNothingLost(before, await tab.hasCompleted());
  await showTheSame(others);
});

test('E4, E8: a frozen leader’s late results are rejected and counted in every tab', async ({
  tabs,
}) => {
  const { all, leader, others } = await openAtWork(tabs);
  const before = await leader.leadership();
  await leader.click('Freeze');
  // The followers' late results are rejected too. They have all been counted once each follower has
  // finished a tile in the new epoch.
  for (const tab of others) {
    const id = await tab.id();
    const hasNewTile = async () =>
      (await tab.progress()).tiles.some(({ epoch, by }) => epoch > before.epoch && by === id);
    await expect.poll(hasNewTile).toBe(true);
  }
  const { refusedStale } = await (await split(others)).leader.progress();

  await leader.click('Thaw');
  const after = await agree(all);
  expect(after.leader).not.toBe(before.leader);
  for (const tab of all) {
    await expect
      .poll(async () => (await tab.progress()).refusedStale)
      .toBeGreaterThan(refusedStale);
    await tab.hasCompleted();
  }
  await showTheSame(all);
});

test('a late joiner receives the finished tiles and can start a new picture', async ({ tabs }) => {
  const first = await tabs.open({ query: '?peers=0&picture=small&iterations=500' });
  await first.hasCompleted();
  const late = await tabs.open({ query: '?peers=0&picture=large' });
  const progress = await late.hasCompleted();
  expect(progress.total).toBe(48);
  await showTheSame([first, late]);

  await late.click('New picture');
  await expect.poll(async () => (await late.progress()).tiles.some(isNotFrom(progress))).toBe(true);
  await first.hasCompleted();
});

/**
 * Opens three tabs and starts a new picture, because the first tab renders much of the initial one
 * before the last tab joins.
 */
async function openAtWork(tabs: Tabs): Promise<{ all: Tab[]; leader: Tab; others: Tab[] }> {
  const all = await tabs.openMany(3, LONG_WORK);
  const { leader, others } = await split(all);
  // A leader that has only just been elected has no picture yet, and reports revision 0.
  await expect.poll(async () => (await leader.progress()).revision).toBeGreaterThan(0);
  const { revision } = await leader.progress();
  await leader.click('New picture');
  await others[0]?.hasDone(8, revision + 1);
  return { all, leader, others };
}

/** Returns the progress, limited to tiles that every tab has accepted. */
async function checkpointOf(all: readonly Tab[]): Promise<Progress> {
  const [first, ...rest] = await Promise.all(all.map((tab) => tab.progress()));
  if (!first) throw new Error('no tab');
  const tiles = first.tiles.filter(({ id }) =>
    rest.every((other) => other.tiles.some((tile) => tile.id === id)),
  );
  return { ...first, tiles };
}

/** Asserts that accepted tiles are unchanged and only in-flight tiles were recomputed. */
function expectNothingLost(before: Progress, after: Progress): void {
  const identity = ({ id, epoch, by }: Progress['tiles'][number]) => `${id} in ${epoch} by ${by}`;
  expect(after.tiles.map(identity)).toEqual(expect.arrayContaining(before.tiles.map(identity)));
  const again = after.tiles.filter(({ computed }) => computed > 1);
  expect(again.length).toBeLessThanOrEqual(MAX_IN_FLIGHT);
}

async function showTheSame(all: readonly Tab[]): Promise<void> {
  const [first, ...rest] = await Promise.all(all.map((tab) => tab.picture()));
  for (const picture of rest) expect(picture === first).toBe(true);
}

/** Renders a reference picture in a separate single-tab cluster. */
async function tabOfItsOwn(tabs: Tabs): Promise<Tab> {
  const alone = await tabs.open({ cluster: 'alone', query: LONG_WORK });
  await alone.hasCompleted();
  expect(await alone.members()).toHaveLength(1);
  return alone;
}

function isNotFrom(progress: Progress): (tile: Progress['tiles'][number]) => boolean {
  return ({ id, by, epoch }) => {
    const former = progress.tiles[id];
    return former?.by !== by || former.epoch !== epoch;
  };
}
