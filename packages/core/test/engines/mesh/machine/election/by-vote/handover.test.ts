import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  isLed,
  leaderOf,
  led,
  nextLeader,
  outcomeOf,
  runWatched,
  settle,
  termOf,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import type { Term } from '../../../../../../src/node/term.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

/** Starts work that runs for another `ms` after its term aborts, and records when it ends. */
function slowWork(
  sim: Simulation,
  id: string,
  ms: number,
): { endedAt: number | null; term?: Term } {
  const seen: { endedAt: number | null; term?: Term } = { endedAt: null };
  const work = async (term: Term) => {
    seen.term = term;
    await sim.sleep(1e9, { signal: term.signal }).catch(() => undefined);
    await sim.sleep(ms);
    seen.endedAt = sim.now;
  };
  void sim
    .node(id)
    .leadership.lead(work)
    .catch(() => undefined);
  return seen;
}

describe('transfer', () => {
  it('Q10: the target leads the next epoch within a few round trips, regardless of rank', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    const at = sim.now;
    expect(await settle(sim, sim.node('n1').leadership.transfer('n3'))).toBe('done');
    expect(sim.now - at).toBeLessThan(500);
    await sim.runUntil(() => isLed(sim), { withinMs: 200 });
    expect(leaderOf(sim)).toBe('n3');
    expect(sim.node('n1').leadership.epoch).toBe(2);
    expect(term.signal.reason).toMatchObject({ code: 'transferred' });
    expect(eventsOf(sim, 'n1', 'change').at(-1)).toMatchObject({ leader: 'n3' });
  });

  it('Q10: a permit bypasses pre-vote and leader stickiness', async () => {
    // Every voter has just received a heartbeat from n1.
    for (const seed of fixedSeeds(10)) {
      const sim = await led({ seed, vote: { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
      const from = leaderOf(sim) as string;
      const to = from === 'n5' ? 'n4' : 'n5';
      expect(await settle(sim, sim.node(from).leadership.transfer(to), 1000)).toBe('done');
      expect(sim.node(to).leadership.epoch).toBe(sim.node(from).leadership.epoch);
    }
  });

  it('Q10: work drains before the permit is issued', async () => {
    const sim = await led();
    const work = slowWork(sim, 'n1', 400);
    await sim.run(1);
    const at = sim.now;
    expect(await settle(sim, sim.node('n1').leadership.transfer('n2'))).toBe('done');
    const [taken] = eventsOf(sim, 'n2', 'change', at);
    expect(work.endedAt).toBe(at + 400);
    expect(taken?.at).toBeGreaterThan(at + 400);
  });

  it('Q10: a permit forfeits the lease and invalidates the term', async () => {
    const sim = await led({ latencyMs: [100, 100] });
    const term = await termOf(sim, 'n1');
    const done = settle(sim, sim.node('n1').leadership.transfer('n2'));
    expect(term.isValid()).toBe(false);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
    expect(await done).toBe('done');
  });

  // The scenario is from etcd's TestLeaderTransferTimeout.
  it.each([
    ['is paused', (sim: Simulation) => sim.pause('n3')],
    ['is cut off', (sim: Simulation) => sim.net.partition([['n3'], ['n1', 'n2']])],
    ['has crashed', (sim: Simulation) => sim.crash('n3')],
    ['loses its disk', (sim: Simulation) => sim.store('n3').fail('write')],
  ])(
    'Q10: a transfer to a target that %s times out, and a leader is elected promptly',
    async (_, fail) => {
      const sim = await led();
      fail(sim);
      const at = sim.now;
      const transfer = settle(sim, sim.node('n1').leadership.transfer('n3'));
      expect(await transfer).toBe('transfer-failed');
      expect(sim.now - at).toBeLessThanOrEqual(3501);
      await nextLeader(sim, ['n1', 'n2'], 1500);
      expect(sim.node('n1').leadership.epoch).toBeGreaterThanOrEqual(2);
      // The failed transfer has no effect on the next term.
      await sim.run(30_000);
      expect(isLed(sim, ['n1', 'n2'])).toBe(true);
    },
  );

  it('Q10b: a third voter can lead after a transfer to a hung target has failed', async () => {
    const sim = await led();
    sim.pause('n3');
    expect(await settle(sim, sim.node('n1').leadership.transfer('n3'))).toBe('transfer-failed');
    expect(await nextLeader(sim, ['n1', 'n2'], 1500)).toBe('n2');
  });

  it('Q10: a transfer fails if the target leaves while work drains', async () => {
    const sim = await led();
    slowWork(sim, 'n1', 400);
    await sim.run(1);
    const transfer = outcomeOf(sim.node('n1').leadership.transfer('n3'));
    sim.leave('n3');
    await sim.runUntil(() => transfer.value !== null);
    expect(transfer.value).toBe('transfer-failed');
    await nextLeader(sim, ['n1', 'n2'], 1500);
  });

  it.each([
    ['an observer', 'n4'],
    ['a non-candidate', 'n2'],
    ['a voter that is suspected', 'n3'],
  ])(
    'Q10: a transfer to %s fails immediately, and the leader keeps its epoch',
    async (_, target) => {
      const sim = await led({ nodes: ['n1', 'n2', 'n3', { id: 'n4', voter: false }] });
      sim.node('n2').leadership.setCandidacy(false);
      sim.pause('n3');
      await sim.runUntil(() => eventsOf(sim, 'n1', 'membersuspect').length > 0);
      const term = await termOf(sim, 'n1');
      expect(await settle(sim, sim.node('n1').leadership.transfer(target), 100)).toBe(
        'transfer-failed',
      );
      expect(term.signal.reason).toMatchObject({ code: 'transferred' });
      expect(sim.node('n1').leadership).toMatchObject({ isSelf: true, epoch: 1 });
      // Its work restarts in the same term.
      expect((await termOf(sim, 'n1')).isValid(1000)).toBe(true);
    },
  );

  it('Q10: is rejected for an unknown target, for the leader itself, or on a follower', async () => {
    const sim = await led();
    const { leadership } = sim.node('n1');
    expect(await settle(sim, leadership.transfer('nobody'))).toBe('RangeError');
    expect(await settle(sim, leadership.transfer('n1'))).toBe('RangeError');
    expect(await settle(sim, sim.node('n2').leadership.transfer('n1'))).toBe('not-leader');
    expect(leadership).toMatchObject({ isSelf: true, epoch: 1 });
  });

  it('Q10: a second transfer waits for the first to settle', async () => {
    const sim = await led();
    const { leadership } = sim.node('n1');
    const outcomes = [outcomeOf(leadership.transfer('n2')), outcomeOf(leadership.transfer('n3'))];
    await sim.runUntil(() => outcomes.every(({ value }) => value !== null));
    expect(outcomes.map(({ value }) => value)).toEqual(['done', 'not-leader']);
    await nextLeader(sim);
    expect(leaderOf(sim)).toBe('n2');
  });

  it('Q10: a transfer interrupted by loss of leadership does not affect the next term', async () => {
    const sim = await led();
    sim.pause('n3');
    const outcome = outcomeOf(sim.node('n1').leadership.transfer('n3'));
    await sim.run(500);
    sim.net.partition([['n1'], ['n2', 'n3']]);
    await sim.run(10_000);
    expect(outcome.value).toBe('transfer-failed');
    sim.resume('n3');
    sim.net.heal();
    const next = await nextLeader(sim);
    if (next !== 'n1') {
      // Wait until the leader stops suspecting n1, since a suspect cannot be a transfer target.
      await sim.run(1000);
      expect(await settle(sim, sim.node(next).leadership.transfer('n1'))).toBe('done');
    }
    const term = await termOf(sim, 'n1');
    expect(term.isValid(1000)).toBe(true);
    expect(await settle(sim, sim.node('n1').leadership.transfer('n2'))).toBe('done');
  });

  it('Q10: leases never overlap, whenever a partition interrupts a transfer', async () => {
    for (const afterMs of [0, 10, 20, 40, 60, 80]) {
      for (const cut of [['n1'], ['n3'], ['n1', 'n3']]) {
        const sim = await led({ latencyMs: [20, 20] });
        outcomeOf(sim.node('n1').leadership.transfer('n3'));
        await sim.run(afterMs);
        sim.net.partition([cut]);
        await runWatched(sim, 12_000);
        sim.net.heal();
        await runWatched(sim, 6000);
        expect(isLed(sim)).toBe(true);
      }
    }
  });

  it('Q10, Q9: voter changes are rejected during a transfer', async () => {
    const sim = await led({ nodes: 4 });
    sim.pause('n3');
    const transfer = outcomeOf(sim.node('n1').leadership.transfer('n3'));
    expect(await settle(sim, sim.node('n1').voters.remove('n3'))).toBe('transfer-pending');
    expect(transfer.value).toBeNull();
  });
});

describe('resignation', () => {
  it('Q10: work drains, then another node leads within a second', async () => {
    for (const seed of fixedSeeds(5)) {
      const sim = await led({ seed });
      const work = slowWork(sim, 'n1', 400);
      await sim.run(1);
      const at = sim.now;
      const resigned = settle(sim, sim.node('n1').leadership.resign());
      expect(sim.node('n1').leadership.isSelf).toBe(false);
      expect(await resigned).toBe('done');
      expect(work.endedAt).toBe(at + 400);
      expect(work.term?.signal.reason).toMatchObject({ code: 'resigned' });
      await nextLeader(sim, ['n2', 'n3'], 1000);
    }
  });

  it('Q10: a resigned node is reelected only after another has led or 10 s have passed', async () => {
    const sim = await led();
    for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
    expect(await settle(sim, sim.node('n1').leadership.resign())).toBe('done');
    const at = sim.now;
    expect(await nextLeader(sim)).toBe('n1');
    expect(sim.now - at).toBeGreaterThan(10_000);
    expect(sim.now - at).toBeLessThan(12_000);
  });

  it('Q10: a leader that withdraws its candidacy resigns immediately', async () => {
    const sim = await led();
    const term = await termOf(sim, 'n1');
    sim.node('n1').leadership.setCandidacy(false);
    expect(term.signal.reason).toMatchObject({ code: 'resigned' });
    await nextLeader(sim, ['n2', 'n3'], 1000);
  });
});
