import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  follows,
  knowsAll,
  settled,
} from '../../../../../../../test-support/simulated-cluster.ts';

describe('storms', () => {
  it('M11, M13: heavy loss costs a bounded number of messages, and evicts nobody', async () => {
    for (const [nodes, limit] of [
      [10, 100],
      [30, 150],
    ] as const) {
      const sim = await settled({ nodes });
      sim.net.loss(0.3);
      await sim.run(5000);
      const before = sim.ids.map((id) => sim.stats(id).messagesSent);
      await sim.run(30_000);
      const rates = sim.ids.map((id, i) => (sim.stats(id).messagesSent - (before[i] ?? 0)) / 30);
      expect(Math.max(...rates)).toBeLessThan(limit);
      for (const id of sim.ids) expect(eventsOf(sim, id, 'memberleave')).toEqual([]);
    }
  });

  it('M6: many suspicions of one incarnation need only one refutation', async () => {
    const sim = await settled({ nodes: 8 });
    const incarnation = () => sim.node('n1').members.find(({ id }) => id === 'n5')?.incarnation;
    const before = incarnation() ?? 0;
    sim.pause('n5');
    await sim.runUntil(() =>
      sim.node('n1').members.every(({ id, status }) => (id === 'n5') === (status === 'suspect')),
    );
    await sim.run(1000);
    sim.resume('n5');
    await sim.runUntil(() => knowsAll(sim));
    await sim.run(3000);
    expect((incarnation() ?? 0) - before).toBeLessThanOrEqual(2);
  });
});

describe('flapping', () => {
  it('E7: a flapping leader loses leadership once', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    for (let turn = 0; turn < 12; turn++) {
      sim.net.partition([['n1'], ['n2', 'n3', 'n4']]);
      await sim.run(8000);
      sim.net.heal();
      await sim.run(8000);
    }
    const leaders = eventsOf(sim, 'n4', 'change', at).flatMap(({ leader }) => leader ?? []);
    expect(leaders).toEqual(['n2']);
    await sim.run(30_000);
    expect(follows(sim, 'n2')).toBe(true);
  });

  it('M16a: a leader survives an outage of 3 s, whenever it starts', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const sim = await settled({ seed });
      await sim.run(25 * seed);
      const at = sim.now;
      sim.net.partition([['n1']]);
      await sim.run(3000);
      sim.net.heal();
      await sim.run(2000);
      expect(sim.ids.flatMap((id) => eventsOf(sim, id, 'change', at))).toEqual([]);
    }
  });

  it('E8: nobody returns to a leader that resumes only to step down', async () => {
    for (const seed of fixedSeeds(20)) {
      const sim = await settled({ nodes: 4, seed });
      const at = sim.now;
      sim.pause('n1');
      await sim.runUntil(() => sim.ids.some((id) => id !== 'n1' && follows(sim, null, [id])));
      sim.resume('n1');
      await sim.runUntil(() => follows(sim, 'n2'));
      const changes = sim.ids.flatMap((id) => eventsOf(sim, id, 'change', at));
      expect(changes.filter(({ leader }) => leader === 'n1')).toEqual([]);
    }
  });

  it('E8: a leader that stalls repeatedly hands over once', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    for (let turn = 0; turn < 12; turn++) {
      sim.pause('n1');
      await sim.run(4000);
      sim.resume('n1');
      await sim.run(30_000);
    }
    const leaders = eventsOf(sim, 'n4', 'change', at).flatMap(({ leader }) => leader ?? []);
    expect(leaders).toEqual(['n2']);
  });
});
