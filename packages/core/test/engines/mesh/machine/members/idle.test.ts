import { expect, it, vi } from 'vitest';
import { fixedSeeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import { eventsOf, others, settled } from '../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../src/testing/simulator/simulate.ts';

const SECONDS = 60;

it.each([8, 16])('M13b: an idle follower in a cluster of %d sets few timers', async (nodes) => {
  const sim = await settled({ nodes });
  await sim.run(10_000);
  const spies = others(sim, 'n1').map((id) => vi.spyOn(sim.node(id).engine.platform, 'alarm'));
  await sim.run(10_000);
  const perSecond = spies.flatMap(({ mock }) => mock.calls).length / spies.length / 10;
  // One for the tick, one for its timeout, and sometimes one for an awaited beat.
  expect(perSecond).toBeGreaterThanOrEqual(1);
  expect(perSecond).toBeLessThan(3.5);
});

it('M13c, M13d: followers share an exchange, while each link to the leader has two', async () => {
  const sim = await settled({ nodes: 8 });
  const sent = (ids: string[]) => ids.reduce((sum, id) => sum + sim.stats(id).messagesSent, 0);
  const followers = others(sim, 'n1');
  const before = { leader: sent(['n1']), followers: sent(followers) };
  await sim.run(SECONDS * 1000);
  expect((sent(['n1']) - before.leader) / SECONDS).toBeCloseTo(14, 0);
  // Two messages to the leader, one to each of six followers, and the occasional measurement.
  expect((sent(followers) - before.followers) / SECONDS / followers.length).toBeLessThan(8.5);
});

it.each([
  ['n2', 'n3', false],
  ['n2', 'n3', true],
  ['n3', 'n2', true],
])('M13c: both ends detect a cut from %s to %s in time (one-way: %s)', async (from, to, oneWay) => {
  for (let seed = 1; seed <= 10; seed++) {
    const sim = await settled({ nodes: 6, seed, latencyMs: [10, 20] });
    await sim.run(2000 + seed * 100);
    sim.net.cut(from, to, { oneWay });
    const elapsed = await sim.runUntil(() => isRelayed(sim, from, to) && isRelayed(sim, to, from));
    // An interval, three timeouts, the two pauses between them, one wait for a later ping's reply
    // (M23c), and the latency.
    expect(elapsed).toBeLessThanOrEqual(1000 + 3 * 250 + 2 * 200 + 250 + 20);
  }
});

it('M12, M13c: a follower whose beats are throttled keeps its direct links', async () => {
  const sim = await settled({ nodes: 6 });
  const since = sim.now;
  sim.throttle('n3', 60_000);
  await sim.run(130_000);
  for (const type of ['linkchange', 'membersuspect'])
    expect(sim.ids.flatMap((id) => eventsOf(sim, id, type, since))).toEqual([]);
});

it.each([3, 4, 5])(
  'M13d: in an idle cluster of %d, a successor starts with a valid term',
  async (nodes) => {
    for (const seed of fixedSeeds(8)) {
      const sim = await settled({ nodes, seed });
      let isValid: boolean | undefined;
      void sim.node('n2').leadership.lead((term) => {
        isValid = term.isValid();
      });
      void sim.node('n1').leadership.lead(() => undefined);
      await sim.run(10_000);
      expect(isValid).toBeUndefined();
      sim.leave('n1');
      await sim.runUntil(() => isValid !== undefined);
      expect(isValid).toBe(true);
    }
  },
);

function isRelayed(sim: Simulation, observer: string, member: string): boolean {
  return sim.node(observer).members.some(({ id, link }) => id === member && link === 'relayed');
}
