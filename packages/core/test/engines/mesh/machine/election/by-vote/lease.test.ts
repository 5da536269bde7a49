import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  isLed,
  leaderOf,
  leadersOf,
  led,
  nextLeader,
  outcomeOf,
  runWatched,
  settle,
  termOf,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

describe('lease', () => {
  it('Q6e: a promise outlasts the eviction of its leader', async () => {
    const sim = await led({ detection: { suspicionMs: 3000 }, vote: { stickyMs: 15_000 } });
    sim.net.partition([['n1']]);
    await runWatched(sim, 30_000);
    expect(isLed(sim, ['n2', 'n3'])).toBe(true);
  });

  it('Q6: starts when the heartbeat acknowledged by a majority was sent', async () => {
    // The round trip takes 200 ms, and heartbeats are 500 ms apart.
    const sim = await led({ latencyMs: [100, 100] });
    const term = await termOf(sim, 'n1');
    const until = sim.now + 5000;
    await sim.runUntil(() => {
      expect(term.isValid(2201)).toBe(false);
      expect(term.isValid(1680)).toBe(true);
      return sim.now >= until;
    });
  });

  it('Q6: is renewed with many heartbeats in flight', async () => {
    // A round trip spans 100 heartbeats.
    const sim = await led({ latencyMs: [100, 100], vote: { heartbeatMs: 2 } });
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q6: the winner has no lease until its first heartbeat is acknowledged', async () => {
    const sim = voting({ latencyMs: [200, 200] });
    await nextLeader(sim);
    const [won] = eventsOf(sim, 'n1', 'voters').filter(({ reason }) => reason?.endsWith(' 1.1'));
    const [leads] = eventsOf(sim, 'n1', 'change');
    expect((leads?.at ?? 0) - (won?.at ?? 0)).toBeGreaterThanOrEqual(400);
  });

  it('Q6: a winner partitioned before its first heartbeat never reports leadership', async () => {
    const sim = voting();
    await sim.runUntil(() => sim.node('n1').voters.config?.epoch === 1);
    sim.net.partition([['n1'], ['n2', 'n3']]);
    await sim.run(2000);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
    const next = await nextLeader(sim, ['n2', 'n3']);
    expect(sim.node(next).leadership.epoch).toBe(2);
    expect(eventsOf(sim, 'n1', 'change')).toEqual([]);
  });

  it('Q6: the lease expires during a pause because validity is computed on each read', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.pause('n1');
    const at = sim.now;
    await sim.run(1000);
    expect(term.isValid()).toBe(true);
    await sim.run(1450);
    expect(sim.now - at).toBe(2450);
    expect(term.isValid()).toBe(false);
    expect(term.validUntil).toBe(0);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
  });

  it('Q6: the term survives a pause shorter than the lease', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.pause('n1');
    await sim.run(1700);
    sim.resume('n1');
    await sim.run(5000);
    expect(term.isValid(1500)).toBe(true);
    expect(leaderOf(sim)).toBe('n1');
  });

  it.each([5000, 20_000])(
    'Q6: after a pause of %d ms, the term ends before any other event',
    async (ms) => {
      const sim = await led();
      const term = await termOf(sim, 'n1');
      const wasValid: boolean[] = [];
      const look = () => wasValid.push(term.isValid() || !term.signal.aborted);
      for (const type of ['memberalive', 'membersuspect', 'statechange'] as const) {
        sim.node('n1').addEventListener(type, look);
      }
      sim.node('n1').leadership.addEventListener('change', look);
      sim.pause('n1');
      await runWatched(sim, ms);
      sim.resume('n1');
      await runWatched(sim, 10_000);
      expect(wasValid.length).toBeGreaterThan(0);
      expect(wasValid).not.toContain(true);
      expect(['lease-expired', 'higher-epoch']).toContain(term.signal.reason.code);
      await sim.runUntil(() => isLed(sim));
    },
  );

  it('E8, Q6: after a stall, the term is valid once a majority acknowledges it again', async () => {
    for (let offsetMs = 0; offsetMs < 1_000; offsetMs += 50) {
      const sim = await led();
      const term = await termOf(sim, 'n1');
      await sim.run(offsetMs);
      sim.pause('n1');
      // Slightly shorter than a fresh lease.
      await sim.run(2_200);
      expect(sim.node('n1').leadership.isSelf).toBe(false);
      sim.resume('n1');
      await sim.run(1);
      expect(term.isValid()).toBe(false);
      await sim.run(1_000);
      expect([term.isValid(), term.signal.aborted]).toEqual([true, false]);
    }
  });

  it('E13, Q6: a leader that loses its quorum after a stall is not reelected when it reconnects', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.pause('n1');
    sim.net.partition([['n1'], ['n2', 'n3']]);
    await sim.run(2_600);
    sim.resume('n1');
    await sim.runUntil(() => term.signal.aborted, { withinMs: 3_000 });
    expect(term.signal.reason).toMatchObject({ code: 'quorum-lost' });
    sim.net.heal();
    await sim.runUntil(() => isLed(sim));
    expect(leaderOf(sim)).not.toBe('n1');
  });

  it('Q6: a frozen leader releases its lease, and another node leads within a second', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.freeze('n1');
    expect(term.isValid()).toBe(false);
    expect(term.signal.reason).toMatchObject({ code: 'frozen' });
    await nextLeader(sim, ['n2', 'n3'], 1000);
    sim.thaw('n1');
    await sim.runUntil(() => isLed(sim));
    expect(leaderOf(sim)).not.toBe('n1');
  });

  it('Q6: a forward clock jump expires the lease immediately but does not end the term', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.clock('n1', { jumpMs: 10_000 });
    expect(term.isValid()).toBe(false);
    await sim.run(2000);
    expect([term.isValid(), term.signal.aborted]).toEqual([true, false]);
  });

  it('Q6: a backward wall clock jump does not affect the lease', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.clock('n1', { jumpMs: -3_600_000 });
    await sim.run(10_000);
    expect(term.isValid(1500)).toBe(true);
  });
});

describe('two leases', () => {
  const cutOff = (sim: Simulation) => sim.net.partition([['n1'], ['n2', 'n3']]);

  it.each([
    ['restart', (sim: Simulation, id: string) => void sim.restart(id)],
    [
      'have clocks that jump ahead',
      (sim: Simulation, id: string) => sim.clock(id, { jumpMs: 60_000 }),
    ],
    [
      'were paused',
      (sim: Simulation, id: string) => {
        sim.pause(id);
        sim.resume(id);
      },
    ],
  ])(
    'Q6: never overlap, even if all other voters %s after the leader is partitioned',
    async (_, act) => {
      for (const seed of fixedSeeds(5)) {
        const sim = await led({ seed });
        cutOff(sim);
        for (const id of ['n2', 'n3']) act(sim, id);
        await runWatched(sim, 12_000);
        expect(leadersOf(sim)).toHaveLength(1);
        expect(leaderOf(sim)).not.toBe('n1');
      }
    },
  );

  it('Q6: a restarted voter stays silent and does not campaign for one sticky window', async () => {
    const sim = await led();
    for (const id of sim.ids) sim.crash(id);
    await sim.run(60_000);
    for (const id of sim.ids) sim.restart(id);
    const at = sim.now;
    await nextLeader(sim);
    expect(sim.now - at).toBeGreaterThan(3000);
    expect(sim.now - at).toBeLessThan(4500);
  });

  it('Q6e: never overlap if a reelected leader is cut off before its claim arrives', async () => {
    const sim = await led();
    for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
    await settle(sim, sim.node('n1').leadership.resign());
    await sim.runUntil(() => leaderOf(sim) === 'n1');

    cutOff(sim);
    for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(true);
    await runWatched(sim, 12_000);
    expect(isLed(sim, ['n2', 'n3'])).toBe(true);
  });

  it('Q6: never overlap when a voter switches sides of a partition', async () => {
    for (const seed of fixedSeeds(5)) {
      const sim = await led({ seed });
      sim.net.partition([['n1', 'n2'], ['n3']]);
      await runWatched(sim, 7000);
      sim.net.partition([['n1'], ['n2', 'n3']]);
      await runWatched(sim, 14_000);
      expect(leaderOf(sim)).not.toBe('n1');
      sim.net.partition([['n1', 'n2'], ['n3']]);
      await runWatched(sim, 14_000);
      expect(leadersOf(sim)).toHaveLength(1);
    }
  });

  it.each([
    [0.91, 1.1],
    [1, 1.24],
    [0.81, 1],
  ])(
    'Q6: never overlap within the drift bound (leader rate %d, voter rate %d)',
    async (leader, voters) => {
      for (const seed of fixedSeeds(5)) {
        const sim = await led({ seed });
        sim.clock('n1', { rate: leader });
        for (const id of ['n2', 'n3']) sim.clock(id, { rate: voters });
        await runWatched(sim, 5000);
        cutOff(sim);
        await runWatched(sim, 12_000);
        expect(leaderOf(sim)).not.toBe('n1');
      }
    },
  );

  it('Q6: can overlap beyond the drift bound, which the simulator detects', async () => {
    const sim = await led();
    sim.clock('n1', { rate: 0.4 });
    for (const id of ['n2', 'n3']) sim.clock(id, { rate: 1.6 });
    cutOff(sim);
    await expect(runWatched(sim, 12_000)).rejects.toThrow(/Q6|two leases/);
  });
});

describe('confirmation', () => {
  it('Q7: confirmation takes a fresh round trip to a majority of voters', async () => {
    const sim = await led({ latencyMs: [50, 50] });
    const term = await termOf(sim, 'n1');
    const at = sim.now;
    expect(await settle(sim, term.confirm())).toBe('done');
    expect(sim.now - at).toBeGreaterThanOrEqual(100);
    expect(sim.now - at).toBeLessThan(250);
  });

  it('Q7: any number of concurrent confirmations resolve in two rounds', async () => {
    const sim = await led({ latencyMs: [50, 50] });
    const term = await termOf(sim, 'n1');
    const { messagesSent } = sim.stats('n1');
    const all = Promise.all(Array.from({ length: 1000 }, () => term.confirm()));
    expect(await settle(sim, all, 250)).toBe('done');
    expect(sim.stats('n1').messagesSent - messagesSent).toBeLessThan(20);
  });

  it('Q7: observers do not count toward confirmation', async () => {
    const nodes = [
      'n1',
      'n2',
      'n3',
      ...['n4', 'n5', 'n6', 'n7'].map((id) => ({ id, voter: false })),
    ];
    const sim = await led({ nodes });
    const term = await termOf(sim, 'n1');
    for (const id of ['n2', 'n3']) sim.crash(id);
    const at = sim.now;
    expect(await settle(sim, term.confirm())).toBe('leadership-lost');
    expect(sim.now - at).toBeLessThan(3001);
  });

  it('Q7: a sole voter confirms its own term', async () => {
    const sim = await led({ nodes: 2, vote: { voters: ['n1'] } });
    const term = await termOf(sim, 'n1');
    sim.crash('n2');
    expect(await settle(sim, term.confirm(), 50)).toBe('done');
    await sim.run(60_000);
    expect(term.isValid(2000)).toBe(true);
  });

  it('Q7: a confirmation requested between leases waits for the next lease', async () => {
    const sim = await led({ nodes: 4, latencyMs: [20, 20] });
    const term = await termOf(sim, 'n1');
    void sim.node('n1').voters.add('n4');
    await sim.runUntil(() => !sim.node('n1').leadership.isSelf);
    expect(await settle(sim, term.confirm())).toBe('done');
    expect(term.isValid()).toBe(true);
  });

  it('Q7: ensure() renews the lease, but rejects a duration longer than any lease', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    expect(await settle(sim, term.ensure(2000))).toBe('done');
    expect(term.isValid(2000)).toBe(true);
    expect(await settle(sim, term.ensure(2401))).toBe('leadership-lost');
    expect(term.signal.aborted).toBe(false);
  });

  it('Q7: a confirmation requested before a long pause rejects after it', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    const outcomes = [outcomeOf(term.confirm()), outcomeOf(term.ensure(2400))];
    sim.pause('n1');
    await sim.run(10_000);
    sim.resume('n1');
    await sim.runUntil(() => outcomes.every(({ value }) => value !== null));
    expect(outcomes.map(({ value }) => value)).toEqual(['leadership-lost', 'leadership-lost']);
  });

  it('Q7: a fence rejects the token of a partitioned former leader', async () => {
    const sim = await led();
    const fence = sim.fence('store');
    const old = await termOf(sim, 'n1');
    expect(fence.admit(old.token)).toBe('admitted');
    sim.net.partition([['n1'], ['n2', 'n3']]);
    const next = await nextLeader(sim, ['n2', 'n3']);
    const term = await termOf(sim, next);
    expect(fence.admit(term.token)).toBe('admitted');
    expect(fence.admit(old.token)).toBe('stale');
  });
});
