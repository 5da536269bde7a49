import { simulate } from '@doyen/core/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Computation } from '../src/computation/computation.ts';
import { progressOf } from '../src/computation/progress.ts';
import { encodePixels } from '../src/rendering/picture.ts';

const PICTURE = { revision: 1, width: 96, height: 64, tileSize: 16, iterations: 1 };
const TOTAL = 24;
const PIXELS = new Uint8Array(16 * 16);
const TILE_MS = 300;

/** Three simulated members, a few tiles into the picture. */
async function startCluster(seed = 1) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const sim = simulate({ seed });
  await sim.run(3000);
  const members = sim.ids.map((id) => {
    const computation = new Computation(sim.node(id), PICTURE);
    const { job } = computation;
    const work = new AbortController();
    const member = { id, job, work, isStuck: false, history: [0], progress: () => progressOf(job) };
    job.subscribe(() => member.history.push(member.progress().done));
    const render = () =>
      new Promise<Uint8Array>((resolve) => {
        if (!member.isStuck) setTimeout(resolve, TILE_MS, PIXELS);
      });
    void computation.contribute(render, work.signal);
    return member;
  });
  const leader = members.find(({ id }) => sim.node(id).leadership.isSelf);
  const [follower, other] = members.filter((member) => member !== leader);
  if (!leader || !follower || !other) throw new Error('Expected a leader and two followers.');
  const run = async (ms: number) => {
    for (let elapsed = 0; elapsed < ms; elapsed += 50) {
      vi.advanceTimersByTime(50);
      await sim.run(50);
    }
  };
  await run(1500);
  expect(follower.progress().done).toBeGreaterThan(0);
  expect(follower.progress().done).toBeLessThan(TOTAL - 6);
  return { sim, run, leader, follower, other };
}

test('every member contributes, and each tile is computed once', async () => {
  const { run, leader, follower } = await startCluster();
  await run(5000);
  const { tiles } = leader.progress();
  expect(tiles.map(({ computed }) => computed)).toEqual(Array(TOTAL).fill(1));
  expect(new Set(tiles.map(({ by }) => by)).size).toBe(3);
  expect(follower.progress()).toEqual(leader.progress());
});

test.each([
  ['crash', 1],
  ['crash', 2],
  ['crash', 3],
  ['leave', 1],
] as const)('progress never goes backward on failover (%s, seed %i)', async (fault, seed) => {
  const { sim, run, leader, follower, other } = await startCluster(seed);
  const before = leader.progress().tiles;
  if (fault === 'leave') leader.work.abort();
  sim[fault](leader.id);
  await run(15_000);
  for (const { history, progress } of [follower, other]) {
    expect(progress()).toMatchObject({ done: TOTAL, tiles: expect.arrayContaining([...before]) });
    expect(history).toEqual([...history].sort((a, b) => a - b));
  }
});

test('members agree on their colors, and keep them through a failover and a newcomer', async () => {
  const { sim, run, leader, follower } = await startCluster();
  const { colors } = follower.job.value;
  expect([...colors].sort()).toEqual([...sim.ids].sort());

  sim.crash(leader.id);
  await run(6000);
  sim.add('newcomer');
  await run(100);
  const newcomer = new Computation(sim.node('newcomer'), PICTURE);
  await run(3000);

  for (const { job } of [follower, newcomer]) {
    expect(job.value.colors).toEqual([...colors, 'newcomer']);
  }
});

test('a member that started alone gets its own color when the sides merge', async () => {
  const { sim, run, leader } = await startCluster();
  const others = [...sim.ids];
  sim.add('loner');
  sim.net.partition([others, ['loner']]);
  await run(100);
  const { job } = new Computation(sim.node('loner'), PICTURE);
  await run(20_000);
  expect(job.value.colors).toEqual(['loner']);

  sim.net.heal();
  await run(15_000);

  expect([...job.value.colors].sort()).toEqual([...sim.ids].sort());
  expect(leader.job.value.colors).toEqual(job.value.colors);
});

test('a crashed follower’s tile is reassigned before its lease expires', async () => {
  const { sim, run, leader, follower } = await startCluster();
  follower.isStuck = true;
  await run(1000);
  sim.crash(follower.id);
  await run(12_000);
  expect(leader.progress().done).toBe(TOTAL);
});

test('a live but stuck member’s tile is reassigned when its lease expires', async () => {
  const { run, leader, follower } = await startCluster();
  follower.isStuck = true;
  await run(19_000);
  expect(leader.progress().done).toBe(TOTAL - 1);
  await run(4000);
  expect(leader.progress().done).toBe(TOTAL);
});

test('stale, outdated and malformed results are not accepted', async () => {
  const { run, leader, follower, other } = await startCluster();
  for (const member of [leader, follower, other]) member.isStuck = true;
  const { actions } = follower.job;
  void actions.restart();
  await run(1000);
  const { picture, epoch } = follower.job.value;
  const valid = { picture, epoch, tile: 0, pixels: encodePixels(PIXELS) };
  const flaws = [{ epoch: epoch - 1 }, { picture: PICTURE }, { pixels: 'AAAA' }, { tile: -6 }];
  void Promise.allSettled(flaws.map((flaw) => actions.submit({ ...valid, ...flaw })));
  await run(1000);
  expect(other.progress()).toMatchObject({ revision: 2, done: 0, refusedStale: 1 });
  void actions.submit(valid);
  await run(1000);
  expect(other.progress().tiles).toEqual([{ id: 0, epoch, by: follower.id, computed: 2 }]);

  // A new picture has its own count, which a late result for the old one does not raise.
  void actions.restart();
  void actions.submit({ ...valid, epoch: epoch - 1 });
  await run(1000);
  expect(other.progress()).toMatchObject({ revision: 3, refusedStale: 0 });
});
