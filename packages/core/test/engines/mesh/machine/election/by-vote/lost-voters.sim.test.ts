import { describe, expect, it } from 'vitest';
import {
  led,
  nextLeader,
  settle,
  votersOf,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { block } from '../../../../../../../../test-support/slow-members.ts';
import type { Simulation } from '../../../../../../src/testing/index.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

const rolesOf = (sim: Simulation) => sim.running.map((id) => sim.node(id).voters.role);
const untilAllVote = (sim: Simulation) =>
  sim.runUntil(() => rolesOf(sim).every((role) => role === 'voter'), { withinMs: 40_000 });

/** Wipes a voter, and runs until the leader has removed its old identity. */
async function beginSwap(sim: Simulation, id: string): Promise<void> {
  sim.restart(id, { amnesia: true });
  await sim.runUntil(() => !votersOf(sim.node('n2')).includes(id));
}

describe('a voter that the leader removed by itself', () => {
  it.each([1, 4, 5, 7, 10, 12])(
    'Q12b: returns although the leader restarts %i s after it lost its disk',
    async (seconds) => {
      const sim = await led();
      sim.restart('n3', { amnesia: true });
      await sim.run(seconds * 1000);
      sim.restart('n1');
      await untilAllVote(sim);
      await sim.run(1000);
      sim.crash(await nextLeader(sim));
      await nextLeader(sim);
    },
  );

  it('Q12b: returns after every node has restarted, even if it is not an initial voter', async () => {
    const sim = await led({ nodes: 4 });
    await settle(sim, sim.node('n1').voters.add('n4'));
    await beginSwap(sim, 'n4');
    expect(sim.node('n2').voters.config?.returning).toEqual(['n4']);
    for (const id of sim.ids) sim.restart(id);
    await untilAllVote(sim);
    expect(sim.node('n4').voters.config?.returning).toBeUndefined();
  });

  it.each([true, false])('Q12b: returns after a long absence (new disk: %s)', async (amnesia) => {
    const sim = await led({ vote: { voters: FIVE } });
    sim.leave('n5');
    await sim.runUntil(() => votersOf(sim.node('n2')) === 'n1 n2 n3 n4');
    sim.restart('n5', { amnesia });
    await sim.runUntil(() => votersOf(sim.node('n2')) === FIVE.join(' '), { withinMs: 20_000 });
  });

  it('Q12b: stays out once the application has removed it too', async () => {
    const sim = await led();
    await beginSwap(sim, 'n3');
    expect(await settle(sim, sim.node('n1').voters.remove('n3'))).toBe('done');
    sim.restart('n1');
    await sim.run(60_000);
    expect(rolesOf(sim)).toEqual(['voter', 'voter', 'observer']);
  });

  it('Q12b: gives up its place to a new voter if there would be more than 15', async () => {
    const voters = Array.from({ length: 15 }, (_, index) => `n${index + 1}`);
    const sim = await led({ nodes: 16, vote: { voters } });
    const leader = sim.node(await nextLeader(sim));
    expect(await settle(sim, leader.voters.add('n16'))).toBe('too-many');
    sim.leave('n15');
    await sim.runUntil(() => leader.voters.config?.returning !== undefined);
    expect(await settle(sim, leader.voters.add('n16'))).toBe('done');
    expect(leader.voters.config?.returning).toBeUndefined();
  });
});

describe('a cluster without a leader', () => {
  const reasonsOf = (sim: Simulation, id: string) =>
    sim
      .node(id)
      .inspect()
      .faults.flatMap(({ code, message }) => (code === 'no-leader' ? message : []));

  it('Q15: names the unreachable voters once per outage, and recovers when they return', async () => {
    const sim = await led();
    for (const count of [1, 2]) {
      for (const id of ['n2', 'n3']) sim.crash(id);
      await sim.run(90_000);
      const reason = expect.stringMatching(/needs 2 of .* Unreachable: n2, n3\. [^.]*\.$/);
      expect(reasonsOf(sim, 'n1')).toEqual(Array(count).fill(reason));
      for (const id of ['n2', 'n3']) sim.restart(id);
      await nextLeader(sim);
      await sim.run(1000);
    }
  });

  it('Q15: names the voters that lost their stores in a rolling deploy', async () => {
    const sim = await led();
    for (const id of ['n3', 'n2', 'n1']) {
      sim.restart(id, { amnesia: true });
      await sim.run(10_000);
    }
    await sim.run(20_000);
    for (const id of sim.ids)
      expect(reasonsOf(sim, id).at(-1)).toMatch(/empty store: n1\b.* new cluster/);
  });

  it('Q15: names the voter that bootstrap is waiting for', async () => {
    const sim = voting({ nodes: 2 });
    await sim.run(20_000);
    expect(reasonsOf(sim, 'n2')).toEqual([expect.stringMatching(/needs all .* Unreachable: n3\./)]);
  });

  it('Q15: says so if no voter is a candidate', async () => {
    const sim = voting({ candidate: false });
    await sim.run(20_000);
    expect(reasonsOf(sim, 'n2')).toEqual([expect.stringContaining('Not a candidate: n1, n2, n3.')]);
  });

  it.each([
    ['stores', (sim: Simulation, ms: number) => sim.store('n3').delay(ms)],
    ['links', (sim: Simulation, ms: number) => sim.net.impair('n3', { lagMs: ms / 3 })],
  ])(
    'Q15: names slow %s as a likely cause, and recovers when they speed up',
    async (_, slowDown) => {
      const sim = await led();
      slowDown(sim, 9000);
      sim.crash('n1');
      await sim.run(30_000);
      expect(reasonsOf(sim, 'n2').at(-1)).toMatch(
        /Unreachable: n1\..* stores or links .* Raise stickyMs/,
      );

      slowDown(sim, 0);
      await nextLeader(sim, sim.running, 30_000);
    },
  );

  it('Q15: is reported by voters that keep blocking', async () => {
    const sim = await led();
    sim.store('n3').delay(9000);
    sim.leave('n1');
    await block(sim, ['n2', 'n3'], { blockMs: 2500, breakMs: 6000 }, 4);
    for (const id of sim.running) expect(reasonsOf(sim, id).at(-1)).toContain('stickyMs');
  });

  it('Q15: reports nothing for a failover, or for its own pause', async () => {
    const sim = await led();
    sim.crash('n1');
    await nextLeader(sim);
    for (const id of sim.running) sim.freeze(id);
    await sim.run(60_000);
    for (const id of sim.running) sim.thaw(id);
    await sim.run(30_000);
    expect(sim.running.flatMap((id) => reasonsOf(sim, id))).toEqual([]);
  });
});
