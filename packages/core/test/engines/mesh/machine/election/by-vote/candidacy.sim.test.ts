import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  isLed,
  leaderOf,
  leadersOf,
  led,
  nextLeader,
  others,
  outcomeOf,
  settle,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

/** Counts the leader changes reported since `at`. */
function changesSince(sim: Simulation, at: number): number {
  return sim.ids.flatMap((id) => eventsOf(sim, id, 'change', at)).length;
}

const epochOf = (sim: Simulation, id: string) => sim.node(id).leadership.epoch;

describe('pre-vote', () => {
  it('Q4: a voter returns from a long partition at the same epoch and does not depose the leader', async () => {
    const sim = await led();
    sim.net.partition([['n3'], ['n1', 'n2']]);
    await sim.run(120_000);
    const { writeCount } = sim.store('n3');
    const at = sim.now;
    sim.net.heal();
    await sim.runUntil(() => isLed(sim), { withinMs: 10_000 });
    await sim.run(20_000);
    expect(epochOf(sim, 'n3')).toBe(1);
    expect(sim.store('n3').writeCount).toBe(writeCount);
    expect(changesSince(sim, at)).toBeLessThanOrEqual(1);
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q4: without pre-vote, epochs inflate and a healthy leader is deposed once', async () => {
    const sim = await led({ vote: { preVote: false } });
    sim.net.partition([['n3'], ['n1', 'n2']]);
    await sim.run(60_000);
    sim.net.heal();
    await sim.run(5000);
    await nextLeader(sim);
    const epoch = epochOf(sim, 'n1');
    expect(epoch).toBeGreaterThan(5);
    await sim.run(20_000);
    expect(sim.ids.map((id) => epochOf(sim, id))).toEqual([epoch, epoch, epoch]);
  });
});

describe('stickiness', () => {
  it('Q4: a leader keeps its term while one voter cannot reach it', async () => {
    const sim = await led();
    sim.net.cut('n1', 'n3');
    const at = sim.now;
    await sim.run(120_000);
    expect(changesSince(sim, at)).toBe(0);
    expect(sim.node('n3').leadership.current?.id).toBe('n1');
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q4: a node cannot depose the leader while its only neighbor receives heartbeats', async () => {
    const sim = await led({ nodes: 5, vote: { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
    // n1 leads; n4 has a link to n2 only, n5 to n3 only.
    for (const id of ['n1', 'n3', 'n5']) sim.net.cut('n4', id);
    for (const id of ['n1', 'n2']) sim.net.cut('n5', id);
    const at = sim.now;
    await sim.run(120_000);
    expect(changesSince(sim, at)).toBe(0);
    expect(epochOf(sim, 'n4')).toBe(1);
  });

  it('Q4: voters with a live leader deny real vote requests too', async () => {
    const sim = await led({ vote: { preVote: false } });
    const [before] = [sim.node('n2').voters.config];
    // n3 misses its own removal and campaigns with a stale config.
    sim.net.partition([['n3'], ['n1', 'n2']]);
    expect(await settle(sim, sim.node('n1').voters.remove('n3'))).toBe('done');
    await sim.run(30_000);
    const at = sim.now;
    sim.net.heal();
    await sim.run(30_000);
    expect(leaderOf(sim)).toBe('n1');
    expect(epochOf(sim, 'n1')).toBe(before?.epoch);
    expect(eventsOf(sim, 'n1', 'change', at)).toEqual([]);
    expect(sim.node('n3').voters.role).toBe('observer');
  });

  it('Q4: stickiness does not delay a vote for the current leader', async () => {
    // n1 forfeits its lease in a failed transfer to n3. n2 misses that and still follows n1.
    const sim = await led();
    sim.node('n2').leadership.setCandidacy(false);
    await sim.run(500);
    sim.pause('n3');
    const outcome = outcomeOf(sim.node('n1').leadership.transfer('n3'));
    await sim.run(3490);
    sim.net.loss(1);
    await sim.runUntil(() => outcome.value === 'transfer-failed', { withinMs: 20 });
    sim.net.loss(0);
    expect(sim.node('n2').leadership.current?.id).toBe('n1');
    await sim.runUntil(() => sim.node('n1').leadership.isSelf, { withinMs: 1000 });
    expect(epochOf(sim, 'n1')).toBe(2);
  });
});

describe('check-quorum', () => {
  // The scenario is from etcd's TestLeaderStepdownWhenQuorumLost and hashicorp/raft's
  // TestRaft_LeaderLeaseExpire.
  it.each([
    [2, [['n1'], ['n2']]],
    [3, [['n1'], ['n2', 'n3']]],
    [
      5,
      [
        ['n1', 'n2'],
        ['n3', 'n4', 'n5'],
      ],
    ],
  ] as const)(
    'Q4: with %d voters, a leader that loses its majority steps down within its lease',
    async (count, groups) => {
      const voters = Array.from({ length: count }, (_, index) => `n${index + 1}`);
      const sim = await led({ vote: { voters } });
      sim.net.partition(groups);
      const at = sim.now;
      const changes = () => eventsOf(sim, 'n1', 'change', at);
      await sim.runUntil(() => changes().length > 0, { withinMs: 2400 });
      expect(changes()[0]).toMatchObject({ leader: null, reason: 'vacated' });
      await sim.run(60_000);
      expect(sim.node('n1').leadership.current).toBeNull();
      expect(leadersOf(sim)).toHaveLength(count === 2 ? 0 : 1);
      if (count > 2) expect(isLed(sim, groups[1])).toBe(true);
    },
  );

  it('Q4: one responsive follower out of two is enough', async () => {
    const sim = await led();
    sim.crash('n3');
    const at = sim.now;
    await sim.run(60_000);
    expect(changesSince(sim, at)).toBe(0);
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q4: a leader without a quorum does not block a new election', async () => {
    // Heartbeats from n1 arrive, but all acknowledgments are lost.
    const sim = await led();
    for (const id of ['n2', 'n3']) sim.net.cut(id, 'n1', { oneWay: true });
    const at = sim.now;
    const next = await nextLeader(sim, ['n2', 'n3']);
    expect(next).not.toBe('n1');
    expect(sim.now - at).toBeLessThan(2400 + 3500 + 1500);
  });

  // The scenario is from etcd's TestFreeStuckCandidateWithCheckQuorum.
  it('Q4, Q8: a node stuck at a higher epoch rejoins', async () => {
    const sim = await led({ vote: { preVote: false } });
    sim.net.partition([['n3'], ['n1', 'n2']]);
    await sim.run(30_000);
    sim.net.heal();
    await sim.runUntil(() => isLed(sim) && epochOf(sim, 'n1') > 1, { withinMs: 15_000 });
  });
});

describe('campaign timing', () => {
  it('Q5: voters that start together use one epoch', async () => {
    for (const seed of fixedSeeds(10)) {
      const sim = await led({ seed, vote: { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
      expect(epochOf(sim, 'n1')).toBe(1);
    }
  });

  it('Q5: voters campaign in rank order, one rank step apart', async () => {
    for (const seed of fixedSeeds(10)) {
      const sim = await led({ seed });
      sim.crash('n1');
      expect(await nextLeader(sim)).toBe('n2');
      expect(epochOf(sim, 'n2')).toBe(2);
    }
  });

  it('Q5, Q6: a restarted voter campaigns in turn without having heard from a leader', async () => {
    for (const seed of fixedSeeds(20)) {
      const sim = await led({ seed });
      const leader = leaderOf(sim) as string;
      const [second, third] = others(sim, leader) as [string, string];
      sim.crash(leader);
      sim.restart(second);
      expect(sim.node(await nextLeader(sim, [second, third])).leadership.epoch).toBe(2);
    }
  });

  it.each([
    ['is not a candidate', (sim: Simulation) => sim.node('n2').leadership.setCandidacy(false)],
    ['is gone', (sim: Simulation) => sim.crash('n2')],
    ['is cut off', (sim: Simulation) => sim.net.partition([['n2'], ['n1', 'n3', 'n4', 'n5']])],
    ['is paused', (sim: Simulation) => sim.pause('n2')],
  ])(
    'Q5: when the next in rank %s, the one after it leads one rank step later',
    async (_, fail) => {
      const sim = await led({ vote: { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
      fail(sim);
      sim.crash('n1');
      const at = sim.now;
      expect(await nextLeader(sim, ['n3', 'n4', 'n5'])).toBe('n3');
      expect(sim.now - at).toBeLessThan(3500 + 300 + 400 + 300);
    },
  );

  it('Q5: a voter never campaigns within its sticky window', async () => {
    const sim = await led();
    sim.crash('n1');
    const at = sim.now;
    const { writeCount } = sim.store('n2');
    await sim.runUntil(() => sim.store('n2').writeCount > writeCount, { withinMs: 15_000 });
    expect(sim.now - at).toBeGreaterThan(3000);
    expect(sim.now - at).toBeLessThan(3500 + 300 + 400 + 300);
  });

  it('Q5: failed campaigns back off up to a limit', async () => {
    const sim = await led();
    for (const id of ['n1', 'n2']) sim.crash(id);
    await sim.run(300_000);
    const sent = sim.stats('n3').messagesSent;
    await sim.run(60_000);
    // No pre-vote recipients remain in the roster.
    expect(sim.stats('n3').messagesSent - sent).toBeLessThan(200);
    for (const id of ['n1', 'n2']) sim.restart(id);
    const at = sim.now;
    await nextLeader(sim);
    expect(sim.now - at).toBeLessThan(3000 + 10_000 + 1500);
  });

  it('Q5: all voters follow a new leader within five seconds of a leader crash', async () => {
    for (const count of [3, 5]) {
      const voters = Array.from({ length: count }, (_, index) => `n${index + 1}`);
      for (const seed of fixedSeeds(5)) {
        const sim = await led({ seed, vote: { voters } });
        sim.crash('n1');
        const at = sim.now;
        await nextLeader(sim, undefined, 5000);
        expect(others(sim)).toHaveLength(count - 1);
        expect(sim.now - at).toBeLessThan(5000);
      }
    }
  });

  it('Q4, Q5: a leader survives packet loss, duplication and reordering', async () => {
    for (let seed = 1; seed <= 3; seed += 1) {
      const sim = await led({ seed });
      sim.net.loss(0.1);
      sim.net.duplicate(0.3);
      sim.net.reorder(0.3);
      const at = sim.now;
      await sim.run(60_000);
      expect(changesSince(sim, at)).toBe(0);
      sim.crash(leaderOf(sim) as string);
      await nextLeader(sim);
    }
  });

  it('Q5: fifteen voters elect a leader, and elect another after seven crash', async () => {
    const voters = Array.from({ length: 15 }, (_, at) => `v${String.fromCharCode(97 + at)}`);
    const sim = await led({ vote: { voters } });
    for (let count = 0; count < 7; count += 1) sim.crash(sim.running[0] as string);
    await nextLeader(sim);
  });

  it('Q5, M7: failover takes less than a second after the leader leaves', async () => {
    for (const seed of fixedSeeds(10)) {
      const sim = await led({ seed });
      sim.leave('n1');
      await nextLeader(sim, ['n2', 'n3'], 1000);
    }
  });

  it('Q5: throttled voters elect a stable leader and can fail over', async () => {
    const sim = voting({ seed: 3 });
    for (const id of sim.ids) sim.throttle(id, 1000);
    await nextLeader(sim, undefined, 30_000);
    await sim.run(1000);
    const at = sim.now;
    await sim.run(60_000);
    expect(changesSince(sim, at)).toBe(0);
    sim.crash(leaderOf(sim) as string);
    await nextLeader(sim, undefined, 15_000);
  });
});

it('Q5: voters throttled to out-of-phase 1 s timers rarely split the vote', async () => {
  let splitCount = 0;
  for (let seed = 1; seed <= 60; seed++) {
    const sim = await led({ seed, latencyMs: [20, 60] });
    for (const [at, id] of sim.ids.entries())
      sim.throttle(id, 1000, { phaseMs: (seed * at * 337) % 1000 });
    await sim.run(15_000);
    const { epoch } = sim.node('n1').leadership;
    sim.crash(leaderOf(sim) as string);
    const next = await nextLeader(sim, undefined, 30_000);
    if (sim.node(next).leadership.epoch > epoch + 1) splitCount++;
  }
  expect(splitCount).toBeLessThanOrEqual(1);
});

it('E13b: a voter that withdraws in the middle of its campaign does not win it', async () => {
  let winCount = 0;
  for (let delayMs = 0; delayMs < 500; delayMs += 10) {
    const sim = await led({ vote: { voters: ['a', 'b', 'c'] } });
    const { leadership } = sim.node('b');

    void sim.node('a').leadership.resign();
    await sim.run(delayMs);
    if (leadership.isSelf) {
      winCount += 1;
      continue;
    }

    let hasRun = false;
    leadership.setCandidacy(false);
    const work = () => {
      hasRun = true;
    };
    leadership.lead(work).catch(() => undefined);
    await sim.runUntil(() => isLed(sim) && leaderOf(sim) !== 'b', { withinMs: 10_000 });
    expect(hasRun, `withdrawn after ${delayMs} ms`).toBe(false);
  }

  // The delays cover the whole campaign only if the later ones find it won.
  expect(winCount).toBeGreaterThan(0);
  expect(winCount).toBeLessThan(50);
});
