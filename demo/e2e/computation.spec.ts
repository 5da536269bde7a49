import type { Progress } from '../src/computation/progress.ts';
import type { Tab } from './tab.ts';
import { agree, expect, split, type Tabs, test } from './tabs.ts';

declare global {
  /** Renders the tile that `holdFifthTile()` has held back. */
  var releaseTile: (() => void) | undefined;
}

/** 48 tiles, with enough detail to tell them apart. */
const PICTURE = '?peers=0&picture=small&iterations=200';
/** The leader assigns two tiles at a time to each of three tabs. */
const MAX_IN_FLIGHT = 6;

test('E4, M5: the picture survives the crash of its leader', async ({ tabs }) => {
  const { leader, others } = await openAtWork(tabs);
  const { epoch } = await leader.leadership();
  const before = await checkpointOf(others);
  expect(before.tiles).not.toEqual([]);
  await leader.crashRenderer();

  for (const tab of others) {
    await expect.poll(async () => (await tab.leadership()).epoch).toBeGreaterThan(epoch);
  }
  await resumeWork(others);
  for (const tab of others) {
    const after = await tab.hasCompleted();
    expectNothingLost(before, after);
    expect(after.tiles.some((tile) => tile.epoch > epoch)).toBe(true);
  }
  await showTheSame(others);
  await showTheSame([...others, await tabOfItsOwn(tabs)]);
});

test('E4, E8: a frozen leader’s late results are rejected and counted in every tab', async ({
  tabs,
}) => {
  const { all, leader, others } = await openAtWork(tabs);
  const before = await leader.leadership();
  await leader.click('Freeze');
  for (const tab of others) {
    await expect.poll(async () => (await tab.leadership()).epoch).toBeGreaterThan(before.epoch);
  }
  await resumeWork(all);
  // The followers' late results are rejected too, and must not be mistaken for the leader's.
  for (const tab of others) await tab.hasCompleted();
  const { refusedStale } = await (await split(others)).leader.progress();
  expect(await leader.isLeader()).toBe(false);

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
  const first = await tabs.open({ query: PICTURE });
  await first.hasCompleted();
  const late = await tabs.open({ query: '?peers=0&picture=large' });
  const progress = await late.hasCompleted();
  expect(progress.total).toBe(48);
  await showTheSame([first, late]);

  await late.click('New picture');
  await expect.poll(async () => (await late.progress()).tiles.some(isNotFrom(progress))).toBe(true);
  await first.hasCompleted();
});

/** Opens three tabs, which stay in the middle of the picture until `resumeWork()`. */
async function openAtWork(tabs: Tabs): Promise<{ all: Tab[]; leader: Tab; others: Tab[] }> {
  const open = () => tabs.open({ query: PICTURE, script: holdFifthTile });
  const all = [await open(), await open(), await open()];
  for (const { page } of all)
    await page.waitForFunction(() => globalThis.releaseTile !== undefined);
  await agree(all);
  return { all, ...(await split(all)) };
}

/** Runs in the page. Makes a tile take as long as the test needs, whatever the machine's speed. */
function holdFifthTile(): void {
  let tiles = 0;
  globalThis.Worker = class extends Worker {
    override postMessage(request: { type: string }): void {
      const send = () => super.postMessage(request);
      if (request.type === 'render' && ++tiles === 5) globalThis.releaseTile = send;
      else send();
    }
  };
}

async function resumeWork(all: readonly Tab[]): Promise<void> {
  await Promise.all(all.map(({ page }) => page.evaluate(() => globalThis.releaseTile?.())));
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
  const alone = await tabs.open({ cluster: 'alone', query: PICTURE });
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
