import { describe, expect, it, vi } from 'vitest';
import {
  eventsOf,
  isLed,
  leaderOf,
  led,
  nextLeader,
  others,
  outcomeOf,
  runWatched,
  settle,
  votersOf,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { oldestNode } from '../../../../../../src/engines/mesh/machine/election/strategy.ts';
import { Machine } from '../../../../../../src/engines/mesh/machine/machine.ts';
import { type Simulation, simulate } from '../../../../../../src/testing/simulator/simulate.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Waits until every running node has these voters in its config. */
async function untilVoters(sim: Simulation, voters: string, withinMs = 40_000): Promise<void> {
  const isTold = () => sim.running.every((id) => votersOf(sim.node(id)) === voters);
  await sim.runUntil(isTold, { withinMs });
}

describe('changing the voters', () => {
  it('Q9: an observer can be promoted to voter', async () => {
    const sim = await led({ nodes: ['n1', 'n2', 'n3', 'n4'] });
    expect(sim.node('n4').voters.role).toBe('observer');
    expect(await settle(sim, sim.node('n1').voters.add('n4'))).toBe('done');
    await untilVoters(sim, 'n1 n2 n3 n4', 1000);
    expect(sim.node('n4').voters.role).toBe('voter');
    expect(sim.node('n4').voters.config).toMatchObject({ epoch: 1, version: 2 });
  });

  it('Q9: added voters count toward the quorum, and removed voters do not', async () => {
    const sim = await led({ nodes: FIVE });
    for (const id of ['n4', 'n5']) await settle(sim, sim.node('n1').voters.add(id));
    for (const id of ['n2', 'n3']) await settle(sim, sim.node('n1').voters.remove(id));
    await untilVoters(sim, 'n1 n4 n5');
    expect(sim.node('n2').voters.role).toBe('observer');
    for (const id of ['n2', 'n3']) sim.crash(id);
    await sim.run(5000);
    expect(leaderOf(sim)).toBe('n1');
    sim.crash('n1');
    expect(['n4', 'n5']).toContain(await nextLeader(sim));
  });

  it('Q9: a change suspends the lease for at most one round', async () => {
    const sim = await led({ nodes: 4, latencyMs: [20, 20] });
    let invalidSince: number | null = null;
    const outcome = outcomeOf(sim.node('n1').voters.add('n4'));
    await sim.runUntil(() => {
      if (sim.node('n1').leadership.isSelf) invalidSince = null;
      else invalidSince ??= sim.now;
      expect(sim.now - (invalidSince ?? sim.now)).toBeLessThan(100);
      return outcome.value !== null;
    });
    expect(outcome.value).toBe('done');
    expect(eventsOf(sim, 'n1', 'change')).toHaveLength(1);
  });

  it('Q9: concurrent changes are applied one at a time', async () => {
    const sim = await led({ nodes: FIVE });
    const { voters } = sim.node('n1');
    const outcomes = [voters.add('n4'), voters.add('n5'), voters.remove('n2')].map(outcomeOf);
    await sim.runUntil(() => outcomes.every(({ value }) => value !== null));
    expect(outcomes.map(({ value }) => value)).toEqual(['done', 'done', 'done']);
    await untilVoters(sim, 'n1 n3 n4 n5');
    const told = eventsOf(sim, 'n3', 'voters').map(({ reason }) => reason);
    expect(told).toContain('n1 n2 n3 n4 1.2');
    expect(told).toContain('n1 n2 n3 n4 n5 1.3');
  });

  it('Q9: a no-op change succeeds without writing a config', async () => {
    const sim = await led();
    expect(await settle(sim, sim.node('n1').voters.add('n2'))).toBe('done');
    expect(await settle(sim, sim.node('n1').voters.remove('stranger'))).toBe('done');
    expect(sim.node('n1').voters.config?.version).toBe(1);
  });

  it('Q9: the winner rewrites the config in its epoch before leading', async () => {
    const sim = await led({ nodes: 4 });
    await settle(sim, sim.node('n1').voters.add('n4'));
    sim.crash('n1');
    const next = await nextLeader(sim);
    const { config } = sim.node(next).voters;
    expect(config).toMatchObject({ epoch: 2, version: 2 });
    const [written] = eventsOf(sim, next, 'voters').filter(({ reason }) =>
      reason?.endsWith(' 2.2'),
    );
    const leads = eventsOf(sim, next, 'change').find(({ epoch, leader }) => epoch === 2 && leader);
    expect(written?.at).toBeLessThan(leads?.at ?? 0);
  });

  it('Q9: replace() removes the old voter first', async () => {
    const sim = await led({ nodes: 4 });
    sim.crash('n3');
    expect(await settle(sim, sim.node('n1').voters.replace('n3', 'n4'))).toBe('done');
    await untilVoters(sim, 'n1 n2 n4', 1000);
    const told = eventsOf(sim, 'n2', 'voters').map(({ reason }) => reason);
    expect(told).toContain('n1 n2 1.2');
  });

  it('Q9: a voter that lost its storage is readmitted, manually or automatically', async () => {
    const sim = await led();
    sim.restart('n3', { amnesia: true });
    await sim.run(3000);
    expect(await settle(sim, sim.node('n1').voters.replace('n3', 'n3'))).toBe('done');
    sim.restart('n2', { amnesia: true });
    await sim.runUntil(() => sim.node('n2').voters.role === 'voter', { withinMs: 30_000 });
    await untilVoters(sim, 'n1 n2 n3', 1000);
    await sim.runUntil(() => isLed(sim), { withinMs: 100 });
  });

  it('Q9: an explicitly removed voter is not readmitted automatically', async () => {
    const sim = await led({ nodes: FIVE, vote: { voters: FIVE } });
    const leader = leaderOf(sim) as string;
    const gone = leader === 'n5' ? 'n4' : 'n5';
    sim.restart(gone, { amnesia: true });
    await sim.run(2500);
    expect(await settle(sim, sim.node(leader).voters.remove(gone))).toBe('done');
    await sim.run(60_000);
    expect(sim.node(gone).voters.role).toBe('observer');
  });

  it('Q9: a voter that crashes while awaiting readmission does not block other changes', async () => {
    const sim = await led({ vote: { voters: FIVE } });
    const [gone, later] = others(sim, leaderOf(sim) as string) as [string, string];
    sim.restart(gone, { amnesia: true });
    await untilVoters(sim, FIVE.filter((id) => id !== gone).join(' '));
    for (const id of [gone, later]) sim.crash(id);
    await untilVoters(sim, FIVE.filter((id) => id !== gone && id !== later).join(' '), 60_000);
    const leader = sim.node(await nextLeader(sim));
    // The blocked readmission must not be retried in a busy loop.
    const advance = vi.spyOn(Machine.prototype, 'advance');
    await sim.run(10_000);
    expect(advance.mock.calls.length).toBeLessThan(2000);
    advance.mockRestore();
    sim.restart(gone);
    await sim.runUntil(() => votersOf(leader).includes(gone), { withinMs: 30_000 });
  });

  // The scenario is from etcd's campaign_learner_must_vote.txt.
  it('Q9: a voter that missed its own promotion still votes', async () => {
    const sim = await led({ nodes: 4 });
    outcomeOf(sim.node('n1').voters.add('n4'));
    await sim.runUntil(() => sim.node('n1').voters.config?.version === 2);
    sim.net.partition([['n4'], ['n1', 'n2', 'n3']]);
    await sim.runUntil(() => ['n2', 'n3'].every((id) => votersOf(sim.node(id)) === 'n1 n2 n3 n4'));
    expect(sim.node('n4').voters.role).toBe('observer');
    sim.crash('n1');
    sim.net.heal();
    // Three of four are needed.
    await nextLeader(sim);
    expect(sim.node('n4').voters.role).toBe('voter');
  });

  it('Q9: a voter that missed its own removal learns of it without disrupting the leader', async () => {
    for (const preVote of [true, false]) {
      const sim = await led({ nodes: FIVE, vote: { voters: FIVE, preVote, removeAfterMs: null } });
      const leader = leaderOf(sim) as string;
      const cut = leader === 'n5' ? 'n4' : 'n5';
      sim.net.partition([[cut], FIVE.filter((id) => id !== cut)]);
      expect(await settle(sim, sim.node(leader).voters.remove(cut))).toBe('done');
      await sim.run(60_000);
      const at = sim.now;
      sim.net.heal();
      await sim.runUntil(() => sim.node(cut).voters.role === 'observer', { withinMs: 20_000 });
      await sim.run(20_000);
      expect(eventsOf(sim, leader, 'change', at)).toEqual([]);
      // It can be added again, however high its epoch has climbed.
      let outcome = 'lost';
      while (outcome === 'lost') {
        const now = await nextLeader(sim, undefined, 30_000);
        outcome = await settle(sim, sim.node(now).voters.add(cut));
      }
      expect(outcome).toBe('done');
    }
  });

  it('Q9: leaders never overlap or share an epoch, whenever a partition interrupts a change', async () => {
    for (const afterMs of [0, 100, 600, 1200, 1500, 1540, 1580, 1700]) {
      for (const [kind, id] of [
        ['add', 'n4'],
        ['remove', 'n3'],
      ] as const) {
        const sim = await led({ nodes: 4, latencyMs: [20, 20] });
        outcomeOf(sim.node('n1').voters[kind](id));
        await sim.run(afterMs % (kind === 'add' ? 2000 : 200));
        sim.net.partition([
          ['n1', 'n4'],
          ['n2', 'n3'],
        ]);
        await runWatched(sim, 15_000);
        sim.net.heal();
        await runWatched(sim, 10_000);
        expect(isLed(sim)).toBe(true);
      }
    }
  });
});

describe('rejected changes', () => {
  it('Q9: not-leader: only the leader can change the voters', async () => {
    const sim = await led();
    expect(await settle(sim, sim.node('n2').voters.remove('n3'))).toBe('not-leader');
  });

  // The scenario is from etcd's confchange_v1_remove_leader_stepdown.txt.
  it('Q9: leader-stays, never-empty: neither the leader nor the last voter can be removed', async () => {
    const sim = await led();
    expect(await settle(sim, sim.node('n1').voters.remove('n1'))).toBe('leader-stays');
    expect(await settle(sim, sim.node('n1').leadership.transfer('n2'))).toBe('done');
    await nextLeader(sim);
    expect(await settle(sim, sim.node('n2').voters.remove('n1'))).toBe('done');
    const alone = await led({ nodes: 1, vote: { voters: ['n1'] } });
    expect(await settle(alone, alone.node('n1').voters.remove('n1'))).toBe('never-empty');
  });

  it('Q2, Q9: one-at-a-time: a voter with new storage cannot be added alongside its old entry', async () => {
    const sim = await led();
    sim.restart('n3', { amnesia: true });
    await sim.run(2500);
    expect(await settle(sim, sim.node('n1').voters.add('n3'))).toBe('one-at-a-time');
    expect(votersOf(sim.node('n1'))).toBe('n1 n2 n3');
    expect(isLed(sim)).toBe(true);
  });

  it('Q9: not-a-member: the id is unknown or suspect', async () => {
    const sim = await led({ nodes: 4 });
    expect(await settle(sim, sim.node('n1').voters.add('ghost'))).toBe('not-a-member');
    sim.crash('n4');
    await sim.runUntil(() => eventsOf(sim, 'n1', 'membersuspect').length > 0);
    expect(await settle(sim, sim.node('n1').voters.add('n4'))).toBe('not-a-member');
  });

  it('Q2, Q9: no-storage: the member cannot persist its vote', async () => {
    const sim = await led({ nodes: ['n1', 'n2', 'n3', { id: 'n4', voter: false }] });
    const at = sim.now;
    expect(await settle(sim, sim.node('n1').voters.add('n4'))).toBe('no-storage');
    expect(sim.now - at).toBeLessThanOrEqual(10_001);
  });

  it('Q9: not-following: a lagging member stays an observer to protect the majority', async () => {
    const sim = await led({ nodes: 4 });
    const outcome = outcomeOf(sim.node('n1').voters.add('n4'));
    await sim.run(150);
    sim.net.partition([['n4'], ['n1', 'n2', 'n3']]);
    await sim.runUntil(() => outcome.value !== null);
    expect(['not-following', 'not-a-member']).toContain(outcome.value);
    expect(votersOf(sim.node('n1'))).toBe('n1 n2 n3');
    sim.crash('n3');
    await sim.run(5000);
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q9: not-following: a member whose disk fails is not promoted', async () => {
    const sim = await led({ nodes: 4 });
    // All of its writes fail from startup.
    sim.restart('n4', { amnesia: true });
    sim.store('n4').fail('write');
    await sim.run(3000);
    expect(['no-storage', 'not-following']).toContain(
      await settle(sim, sim.node('n1').voters.add('n4')),
    );
    expect(sim.node('n4').voters.role).toBe('observer');
  });

  it('Q9: config-quorum: removal is rejected if too few remaining voters respond', async () => {
    // With n2 down, removing n3 would leave the leader without a majority.
    const sim = await led();
    sim.crash('n2');
    await sim.run(4000);
    expect(await settle(sim, sim.node('n1').voters.remove('n3'))).toBe('config-quorum');
    expect(votersOf(sim.node('n1'))).toBe('n1 n2 n3');
    expect(leaderOf(sim)).toBe('n1');
    // The remedy is to remove the crashed voter.
    expect(await settle(sim, sim.node('n1').voters.remove('n2'))).toBe('done');
  });

  it('Q9: too-many: at most eight changes can be pending', async () => {
    const sim = await led({ nodes: ['n1', 'n2', 'n3', { id: 'n4', voter: false }] });
    const outcomes = Array.from({ length: 9 }, () => outcomeOf(sim.node('n1').voters.add('n4')));
    await sim.run(1);
    expect(outcomes.map(({ value }) => value)).toEqual([...Array(8).fill(null), 'too-many']);
  });

  it('Q9: lost: the term ended, and the config shows the outcome', async () => {
    const sim = await led({ seed: 2, nodes: 4 });
    const outcome = outcomeOf(sim.node('n1').voters.add('n4'));
    await sim.run(200);
    sim.net.partition([
      ['n1', 'n4'],
      ['n2', 'n3'],
    ]);
    await sim.runUntil(() => outcome.value !== null, { withinMs: 3000 });
    expect(outcome.value).toBe('lost');
    // The others elect a leader that never received the change.
    await nextLeader(sim, ['n2', 'n3']);
    sim.net.heal();
    await untilVoters(sim, 'n1 n2 n3');
  });

  it('Q9: changes are rejected for an invalid id, after leaving, and outside quorum mode', async () => {
    const sim = await led();
    const { voters } = sim.node('n2');
    expect(await settle(sim, voters.add(7 as never))).toBe('TypeError');
    expect(await settle(sim, voters.add(''))).toBe('RangeError');
    const leader = sim.node(leaderOf(sim) as string);
    expect(await settle(sim, leader.voters.replace('n2', 7 as never))).toBe('TypeError');
    expect(await settle(sim, leader.voters.replace('n2', ''))).toBe('RangeError');
    await sim.run(1000);
    expect(votersOf(leader)).toBe('n1 n2 n3');
    sim.leave('n2');
    await sim.run(2000);
    expect(await settle(sim, voters.add('n1'))).toBe('left');
    const ranked = simulate({ seed: 1, election: () => oldestNode() });
    await ranked.run(1000);
    expect(await settle(ranked, ranked.node('n1').voters.add('n2'))).toBe('TypeError');
    expect(ranked.node('n1').voters).toMatchObject({ config: null, role: 'observer' });
  });
});

describe('automatic removal', () => {
  it('Q12: crashed voters are removed until three remain', async () => {
    const sim = await led({ vote: { voters: FIVE } });
    sim.crash('n5');
    await untilVoters(sim, 'n1 n2 n3 n4');
    sim.crash('n4');
    await untilVoters(sim, 'n1 n2 n3');
    sim.crash('n3');
    await sim.run(90_000);
    expect(votersOf(sim.node('n1'))).toBe('n1 n2 n3');
    expect(leaderOf(sim)).not.toBeNull();
  });

  it('Q12: a voter that leaves is removed without waiting for eviction', async () => {
    const sim = await led({ nodes: 4, vote: { voters: ['n1', 'n2', 'n3', 'n4'] } });
    sim.leave('n4');
    await sim.run(100);
    await untilVoters(sim, 'n1 n2 n3', 19_000);
  });

  it('Q12: two voters that crash together are removed one at a time', async () => {
    const sim = await led({ vote: { voters: FIVE } });
    for (const id of ['n4', 'n5']) sim.crash(id);
    await untilVoters(sim, 'n1 n2 n3', 60_000);
    const versions = eventsOf(sim, 'n2', 'voters').map(({ reason }) => reason?.split(' ').at(-1));
    expect(versions).toEqual(expect.arrayContaining(['1.2', '1.3']));
  });

  it('Q12: no voter is removed after a majority crashes', async () => {
    const sim = await led({ vote: { voters: FIVE } });
    for (const id of ['n3', 'n4', 'n5']) sim.crash(id);
    await sim.run(120_000);
    expect(votersOf(sim.node('n1'))).toBe('n1 n2 n3 n4 n5');
    expect(leaderOf(sim)).toBeNull();
  });

  it('Q12: a silent voter is not removed while it is still in the roster', async () => {
    const sim = await led({ vote: { voters: FIVE, removeAfterMs: 1000 } });
    sim.pause('n5');
    await sim.run(15_000);
    sim.resume('n5');
    await sim.run(5000);
    expect(votersOf(sim.node('n1'))).toBe(FIVE.join(' '));
    expect(sim.node('n5').voters.role).toBe('voter');
  });

  it.each([
    { removeAfterMs: 12_000, backMs: 2000, hasLeader: false },
    { removeAfterMs: 12_000, backMs: 15_000, hasLeader: true },
    { removeAfterMs: null, backMs: 2000, hasLeader: true },
  ])(
    'Q12b: two voters crash $backMs ms after two others return (removeAfterMs: $removeAfterMs, leader: $hasLeader)',
    async ({ removeAfterMs, backMs, hasLeader }) => {
      const sim = await led({ vote: { voters: FIVE, removeAfterMs } });
      for (const id of ['n4', 'n5']) sim.leave(id);
      await sim.run(30_000);
      for (const id of ['n4', 'n5']) sim.restart(id);
      await sim.run(backMs);

      for (const id of ['n1', 'n2']) sim.crash(id);
      await sim.run(10_000);
      expect(isLed(sim)).toBe(hasLeader);

      sim.restart('n1');
      await nextLeader(sim);
    },
  );

  it('Q12: removal requires removeAfterMs, and minVoters sets the lower bound', async () => {
    const never = await led({ vote: { voters: FIVE, removeAfterMs: null } });
    const lower = await led({ vote: { minVoters: 2 } });
    never.crash('n5');
    lower.crash('n3');
    await never.run(90_000);
    await lower.run(90_000);
    expect(votersOf(never.node('n1'))).toBe(FIVE.join(' '));
    expect(votersOf(lower.node('n1'))).toBe('n1 n2');
  });
});
