import { describe, expect, it } from 'vitest';
import { eventsOf, follows, settled } from '../../../../../../../test-support/simulated-cluster.ts';
import { highestId, type Tiebreak } from '../../../../../src/index.ts';
import type { Simulation } from '../../../../../src/testing/simulator/simulate.ts';

/** Cuts `side` off until both sides have a leader, then heals. Returns the time of the heal. */
async function splitAndHeal(sim: Simulation, side: string[]): Promise<number> {
  sim.net.partition([side]);
  await sim.run(30_000);
  expect(sim.running.filter((id) => sim.node(id).leadership.isSelf)).toHaveLength(2);
  const healedAt = sim.now;
  sim.net.heal();
  await sim.run(30_000);
  return healedAt;
}

const reasonsOf = (sim: Simulation, id: string, since: number) =>
  eventsOf(sim, id, 'change', since).map(({ reason }) => reason);

describe('when a partition heals', () => {
  it.each([
    { losers: ['n5'], winner: 'n1', epoch: 3 },
    { losers: ['n4', 'n5'], winner: 'n1', epoch: 3 },
    { losers: ['n1', 'n5'], winner: 'n2', epoch: 2 },
  ])('E16, E17: $losers lose to the larger side', async ({ losers, winner, epoch }) => {
    const sim = await settled({ nodes: 5 });
    const healedAt = await splitAndHeal(sim, losers);
    expect(follows(sim, winner)).toBe(true);
    expect(sim.node(winner).leadership.epoch).toBe(epoch);
    const merged = sim.running.filter((id) => reasonsOf(sim, id, healedAt).includes('merged'));
    expect(merged).toEqual(losers);
  });

  it.each([
    ['a larger nodeCount', { nodeCount: 6, createdAt: 900 }, 'n3'],
    ['an older createdAt', { nodeCount: 5, createdAt: 100 }, 'n3'],
    ['an equal reading', { nodeCount: 5, createdAt: 500 }, 'n1'],
  ])('E16: the tiebreaker ranks a lone leader with %s', async (_, reading, winner) => {
    const sim = await settled();
    sim.node('n1').leadership.setTiebreaker(() => ({ nodeCount: 5, createdAt: 500 }));
    sim.node('n3').leadership.setTiebreaker(() => reading);
    await splitAndHeal(sim, ['n3']);
    expect(follows(sim, winner)).toBe(true);
  });

  it.each([8000, 13_000, 14_000, 15_500])(
    'E16d: a guest whose connections were stalled for %d ms does not depose the host',
    async (ms) => {
      for (let seed = 1; seed <= 3; seed += 1) {
        const sim = await settled({ seed });
        // The replies to the last pings that reach the guest wait in its send buffer.
        for (const id of ['n1', 'n2']) sim.net.stall('n3', id, { maxMessages: 1000 });
        await sim.run(1000);
        for (const id of ['n1', 'n2']) sim.net.stall(id, 'n3', { maxMessages: 1000 });
        await sim.run(ms);
        expect(sim.node('n3').leadership.isSelf).toBe(true);

        sim.net.heal();
        await sim.run(5000);
        expect(follows(sim, 'n1')).toBe(true);
      }
    },
  );

  it('E16d: three members with round trips of 2.4 s still outweigh a lone leader', async () => {
    const sim = await settled({ nodes: 1, latencyMs: [1200, 1200], joinGraceMs: 10_000 });
    for (const id of ['n2', 'n3', 'n4']) sim.add(id);
    await sim.run(30_000);
    expect(follows(sim, 'n1')).toBe(true);

    await splitAndHeal(sim, ['n1']);
    expect(follows(sim, 'n2')).toBe(true);
  });

  it('E17: a follower that only missed a failover has not lost a merge', async () => {
    const sim = await settled({ nodes: ['n1', 'n2', 'n3', { id: 'n4', candidate: false }] });
    sim.net.partition([['n4']]);
    sim.crash('n1');
    await sim.run(30_000);
    const healedAt = sim.now;
    sim.net.heal();
    await sim.runUntil(() => follows(sim, 'n2'));
    expect(reasonsOf(sim, 'n4', healedAt)).toEqual(['elected']);
  });

  it('E18: a returning highest id does not preempt, but a newcomer that led alone does', async () => {
    const sim = await settled({ election: highestId }, 'n3');
    await splitAndHeal(sim, ['n3']);
    expect(follows(sim, 'n2')).toBe(true);
    sim.add('n4');
    await splitAndHeal(sim, ['n4']);
    expect(follows(sim, 'n4')).toBe(true);
  });

  it('M10: a minority that leaves isolation gives the leader time to reconnect', async () => {
    const sim = await settled({ nodes: 5 });
    const minority = ['n2', 'n3'];
    sim.net.partition([minority, ['n4']]);
    await sim.run(16_000);
    expect(sim.node('n2').state).toBe('isolated');
    for (const id of minority) sim.net.join(id, 'n4');
    await sim.runUntil(() => sim.node('n2').state === 'joined');
    await sim.run(500);
    sim.net.heal();
    await sim.run(10_000);
    expect(follows(sim, 'n1')).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(1);
  });

  it('M10a: after an outage of every member, the leader may be the last to return', async () => {
    const sim = await settled({ nodes: 4 });
    const followers = ['n2', 'n3', 'n4'];
    sim.net.partition(sim.ids.map((id) => [id]));
    await sim.run(10_000);
    expect(followers.map((id) => sim.node(id).state)).toEqual(Array(3).fill('isolated'));

    sim.net.partition([['n1']]);
    await sim.runUntil(() => followers.some((id) => sim.node(id).state === 'joined'));
    await sim.run(800);
    sim.net.heal();
    await sim.run(5000);
    expect(follows(sim, 'n1')).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(1);
  });
});

describe('a faulty tiebreaker', () => {
  let reads = 0;

  it.each<[string, (sim: Simulation, id: string) => unknown]>([
    ['throws', () => JSON.parse('')],
    ['returns nothing', () => undefined],
    ['returns NaN', () => ({ nodeCount: Number.NaN, createdAt: 1 })],
    ['returns a negative number', () => ({ nodeCount: 9, createdAt: -1 })],
    ['returns a promise', async () => ({ nodeCount: 9, createdAt: 1 })],
    ['changes on every read', () => ({ nodeCount: ++reads, createdAt: 1 })],
    ['returns the current time', (sim) => ({ nodeCount: 9, createdAt: sim.now })],
    ['calls into its node', (sim, id) => sim.node(id).setMeta(1)],
  ])('E19: is reported once and causes no ping-pong if it %s', async (_, read) => {
    const sim = await settled();
    for (const id of sim.running)
      sim.node(id).leadership.setTiebreaker(() => read(sim, id) as Tiebreak);
    await splitAndHeal(sim, ['n3']);
    expect(follows(sim, 'n1')).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(3);
    for (const id of ['n1', 'n3'])
      expect(eventsOf(sim, id, 'fault')).toMatchObject([{ code: 'callback-failed' }]);
  });

  it('E19: is rejected if it is not a function', async () => {
    const { leadership } = (await settled()).node('n1');
    expect(() => leadership.setTiebreaker(5 as never)).toThrow(TypeError);
  });
});
