import { expect, it } from 'vitest';
import {
  led,
  nextLeader,
  outcomeOf,
  settle,
  votersOf,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../../../../src/engines/mesh/quorum.ts';

/** Starts one node per key of `positions`, led by n1. The first `voterCount` nodes vote. */
async function start(positions: Record<string, number | undefined>, voterCount = 3) {
  const ids = Object.keys(positions);
  const voters = ids.slice(0, voterCount);
  const nodes = ids.map((id) => ({
    id,
    election: () => quorum({ voters, evidence: () => positions[id] }),
  }));
  const sim = await led({ nodes });
  return { sim, positions, leader: sim.node('n1') };
}

it('Q14: empty members are not added, so they cannot outvote committed evidence', async () => {
  const { sim, leader } = await start({ n1: 9, n2: 9, n3: 0, n4: undefined, n5: 0 });
  for (const id of ['n4', 'n5']) {
    const adding = leader.voters.add(id);
    expect(await settle(sim, adding, 10_100)).toBe('learner-behind');
    await expect(adding).rejects.toThrow('Replicate');
  }
  for (const id of ['n1', 'n2']) sim.crash(id);
  await sim.run(30_000);
  sim.restart('n2');
  expect(await nextLeader(sim, undefined, 30_000)).toBe('n2');
});

it('Q14: a learner is promoted once it catches up, even under continuous writes', async () => {
  const { sim, leader, positions } = await start({ n1: 9, n2: 9, n3: 9, n4: 0 });
  const outcome = outcomeOf(leader.voters.add('n4'));
  await sim.run(4000);
  expect(sim.node('n4').voters.role).toBe('observer');
  for (let position = 10; position < 30; position++) {
    Object.assign(positions, { n1: position, n2: position - 1, n4: position - 3 });
    await sim.run(100);
  }
  expect(outcome.value).toBe('done');
});

it('Q14: a leader that cannot read its evidence does not promote an empty learner', async () => {
  const { sim, leader, positions } = await start({ n1: 9, n2: 9, n3: 9, n4: 0 });
  positions['n1'] = undefined;
  expect(await settle(sim, leader.voters.add('n4'))).toBe('learner-behind');
});

it('Q14: removals never leave a majority that is behind', async () => {
  const { sim, leader, positions } = await start({ n1: 9, n2: 9, n3: 9, n4: 0, n5: 0 }, 5);
  expect(await settle(sim, leader.voters.remove('n2'))).toBe('done');
  expect(await settle(sim, leader.voters.remove('n3'))).toBe('voters-behind');
  positions['n4'] = 9;
  expect(await settle(sim, leader.voters.remove('n3'))).toBe('done');
});

it('Q14: replace() does not promote a member that is behind', async () => {
  const { sim, leader } = await start({ n1: 9, n2: 9, n3: 0, n4: 0 });
  expect(await settle(sim, leader.voters.replace('n2', 'n4'))).toBe('learner-behind');
  expect(votersOf(leader)).toBe('n1 n3');
});

it('Q14: a voter that lost its storage returns after catching up, and blocks no other change', async () => {
  const { sim, leader, positions } = await start({ n1: 9, n2: 9, n3: 9, n4: 9, n5: 9, n6: 9 }, 5);
  positions['n5'] = 0;
  sim.restart('n5', { amnesia: true });
  await sim.run(20_000);
  sim.crash('n4');
  await sim.run(60_000);
  expect(votersOf(leader)).toBe('n1 n2 n3');
  expect(await settle(sim, leader.voters.add('n6'), 4000)).toBe('done');
  positions['n5'] = 9;
  await sim.run(20_000);
  expect(votersOf(leader)).toBe('n1 n2 n3 n5 n6');
});

it('Q9d: a learner that catches up at the last moment is not both refused and added', async () => {
  const outcomes = new Set<string>();
  for (let caughtUpMs = 8500; caughtUpMs <= 10_000; caughtUpMs += 250) {
    const { sim, leader, positions } = await start({ n1: 9, n2: 9, n3: 9, n4: 0 });
    sim.net.latency([240, 240]);
    const outcome = outcomeOf(leader.voters.add('n4'));
    await sim.run(caughtUpMs);
    positions['n4'] = 9;
    await sim.run(3000);
    outcomes.add(`${outcome.value}: ${votersOf(leader)}`);
  }

  expect([...outcomes]).toEqual([
    'done: n1 n2 n3 n4',
    'lost: n1 n2 n3 n4',
    'learner-behind: n1 n2 n3',
  ]);
});
