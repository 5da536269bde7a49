import { describe, expect, it } from 'vitest';
import {
  eventsOf,
  isLed,
  leaderOf,
  led,
  nextLeader,
  settle,
  votersOf,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../../../../src/engines/mesh/quorum.ts';

describe('bootstrap', () => {
  it('Q0: the lowest id bootstraps once all are present, and the top rank leads epoch 1', async () => {
    const sim = await led({ vote: { voters: ['b', 'a', 'c'] } });
    const { config } = sim.node('a').voters;
    expect(config?.voters.map(({ id }) => id)).toEqual(['a', 'b', 'c']);
    expect(config).toMatchObject({ epoch: 1, version: 1 });
    for (const id of sim.ids) {
      expect(sim.node(id).voters.role).toBe('voter');
      expect(sim.node(id).voters.config).toEqual(config);
      expect(sim.node(id).leadership.epoch).toBe(1);
    }
    const [first] = eventsOf(sim, 'a', 'voters').filter(({ reason }) => reason === 'a b c 0.1');
    expect(first).toBeDefined();
  });

  it('Q0: nobody votes while an initial voter is missing', async () => {
    const sim = voting({ nodes: ['n1', 'n2'] });
    await sim.run(60_000);
    for (const id of sim.ids) {
      expect(sim.node(id).leadership.current).toBeNull();
      expect(sim.node(id).voters).toMatchObject({ role: 'founding', config: null });
    }
    sim.add('n3');
    await nextLeader(sim, undefined, 5000);
    expect(sim.node('n3').leadership.epoch).toBe(1);
  });

  it('Q0b: an initial voter that has left again counts as missing', async () => {
    const sim = voting({ nodes: ['n1', 'n2'] });
    await sim.run(2000);
    sim.leave('n2');
    await sim.run(1000);
    sim.add('n3');
    await sim.run(2000);
    expect(sim.node('n1').voters.config).toBeNull();

    // A config with the old storage id would block bootstrap permanently (Q0d).
    sim.restart('n2', { amnesia: true });
    await nextLeader(sim);
  });

  it('Q0: an isolated initial voter does not form its own group', async () => {
    const sim = voting();
    sim.net.partition([['n1'], ['n2'], ['n3']]);
    await sim.run(60_000);
    expect(sim.ids.map((id) => sim.node(id).voters.role)).toEqual(Array(3).fill('founding'));
    sim.net.heal();
    await nextLeader(sim);
  });

  it('Q0: a single initial voter leads immediately', async () => {
    const sim = voting({ vote: { voters: ['n1'] } });
    await sim.runUntil(() => isLed(sim), { withinMs: 1000 });
  });

  it('Q0: mismatched voter lists prevent bootstrap and are reported', async () => {
    const sim = voting({
      nodes: ['n1', 'n2', { id: 'n3', election: () => quorum({ voters: ['n1', 'n3'] }) }],
    });
    await sim.run(30_000);
    expect(sim.ids.map((id) => sim.node(id).voters.config)).toEqual([null, null, null]);
    const [violation] = eventsOf(sim, 'n1', 'violation');
    const reason = 'n3 lists the voters n1, n3, but this node lists n1, n2, n3';
    expect(violation).toMatchObject({ code: 'Q0', reason });
  });

  it('Q0: nobody votes until every initial voter has stored the first config', async () => {
    const sim = voting();
    await sim.runUntil(() => sim.node('n3').voters.role === 'founding');
    await sim.runUntil(() => sim.store('n3').writeCount === 1);
    sim.store('n3').fail('write');
    await sim.run(30_000);
    expect(sim.node('n3').voters.role).toBe('observer');
    expect(sim.node('n1').voters).toMatchObject({ role: 'founding', config: { version: 1 } });
    expect(leaderOf(sim)).toBeNull();
    // The storage id that n3 announced is still on disk.
    sim.store('n3').fail(null);
    sim.restart('n3');
    await nextLeader(sim);
  });

  it('Q0: the lowest id can crash and restart at any write during bootstrap', async () => {
    for (const count of [1, 2, 3]) {
      const sim = voting();
      await sim.runUntil(() => sim.store('n1').writeCount === count, { withinMs: 3000 });
      sim.crash('n1');
      await sim.run(5000);
      sim.restart('n1');
      await nextLeader(sim);
      const groups = new Set(sim.ids.map((id) => votersOf(sim.node(id))));
      expect([...groups]).toEqual(['n1 n2 n3']);
    }
  });

  it('Q0: storage loss during bootstrap yields no leader and no second group', async () => {
    const sim = voting();
    await sim.runUntil(() => sim.node('n1').voters.config !== null);
    sim.crash('n3');
    await sim.run(3000);
    sim.restart('n3', { amnesia: true });
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    expect(sim.node('n3').voters.role).toBe('observer');
    expect(votersOf(sim.node('n3'))).toBe('n1 n2 n3');
  });

  it('Q0: an initial voter that lost its storage does not bootstrap beside live voters', async () => {
    const sim = await led({ nodes: 3, vote: { voters: ['n1'] } });
    for (const id of ['n2', 'n3']) {
      expect(await settle(sim, sim.node('n1').voters.add(id))).toBe('done');
    }
    const { epoch } = sim.node('n1').leadership;
    sim.restart('n1', { amnesia: true });
    await sim.runUntil(() => isLed(sim), { withinMs: 10_000 });
    expect(leaderOf(sim)).not.toBe('n1');
    expect(sim.node('n2').leadership.epoch).toBe(epoch + 1);
    expect(sim.node('n1').voters.role).toBe('observer');
    // Its new storage id replaces the old one in the config.
    await sim.runUntil(() => sim.node('n1').voters.role === 'voter', { withinMs: 30_000 });
    const isTold = () => sim.ids.every((id) => votersOf(sim.node(id)) === 'n1 n2 n3');
    await sim.runUntil(isTold, { withinMs: 1000 });
  });

  it('Q0, E4: after total storage loss, voters bootstrap again above known epochs', async () => {
    const sim = await led({ nodes: ['n1', 'n2', 'n3', { id: 'n4', voter: false }] });
    sim.leave(await nextLeader(sim));
    const before = sim.node(await nextLeader(sim)).leadership.epoch;
    for (const id of ['n1', 'n2', 'n3']) sim.restart(id, { amnesia: true });
    await nextLeader(sim, undefined, 30_000);
    expect(sim.node('n4').leadership.epoch).toBeGreaterThan(before);
  });

  it('Q0, E4: voters and epochs survive a full restart', async () => {
    const sim = await led();
    const before = sim.node('n1').voters.config;
    for (const id of sim.ids) sim.crash(id);
    await sim.run(5000);
    for (const id of sim.ids) sim.restart(id);
    await nextLeader(sim);
    expect(sim.node('n1').voters.config).toEqual({ ...before, epoch: 2 });
    expect(sim.node('n3').leadership.epoch).toBe(2);
  });

  it('E11: minEpoch raises the first epoch, and a voter never campaigns if it fails', async () => {
    const sim = voting({
      nodes: [
        { id: 'n1', minEpoch: () => Promise.reject(new Error('no')) },
        { id: 'n2', minEpoch: async () => 700 },
        'n3',
      ],
    });
    const leader = await nextLeader(sim);
    expect(leader).toBe('n2');
    expect(sim.node('n2').leadership.epoch).toBe(701);
    expect(eventsOf(sim, 'n1', 'fault')).toMatchObject([{ code: 'callback-failed' }]);
    expect(sim.node('n1').voters.role).toBe('voter');
    sim.crash('n2');
    expect(await nextLeader(sim)).toBe('n3');
  });
});
