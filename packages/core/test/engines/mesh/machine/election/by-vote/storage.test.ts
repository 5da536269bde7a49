import { memoryStore } from '@doyen/core/store';
import { describe, expect, it } from 'vitest';
import { FlakyStore } from '../../../../../../../../test-support/flaky-store.ts';
import {
  eventsOf,
  isLed,
  leaderOf,
  led,
  nextLeader,
  others,
  settle,
  termOf,
  votersOf,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';

describe('voter record', () => {
  it('Q1: a vote survives a restart and is not granted twice in an epoch', async () => {
    // n2 voted for n1 in epoch 1. It restarts while n1 is partitioned and must remember that vote.
    const sim = await led();
    sim.net.partition([['n1'], ['n2', 'n3']]);
    sim.restart('n2');
    const next = await nextLeader(sim, ['n2', 'n3']);
    expect(sim.node(next).leadership.epoch).toBe(2);
  });

  it.each([1, 2, 3, 4, 5])(
    'Q1: no epoch has two leaders when a voter crashes at durable write %d',
    async (count) => {
      for (const id of ['n1', 'n2', 'n3']) {
        const sim = voting({ seed: count });
        await sim.runUntil(() => sim.store(id).writeCount >= count || sim.now > 5000);
        sim.crash(id);
        await sim.run(500);
        sim.restart(id);
        await nextLeader(sim);
        sim.crash(leaderOf(sim) as string);
        await nextLeader(sim);
      }
    },
  );

  it('Q1: a vote that cannot be persisted is not granted', async () => {
    const sim = await led();
    sim.store('n3').fail('write');
    sim.crash('n1');
    await sim.run(30_000);
    // n3 would have voted for n2, which campaigns as the next in rank.
    expect(leaderOf(sim)).toBeNull();
    expect(sim.node('n3').voters.role).toBe('observer');
    expect(eventsOf(sim, 'n3', 'fault')).toMatchObject([{ code: 'storage-failed' }]);
    expect(sim.node('n2').voters.role).toBe('voter');
  });

  it('Q1: a candidate that cannot persist its own vote requests no others', async () => {
    const sim = await led();
    sim.store('n2').fail('write');
    const { writeCount } = sim.store('n3');
    sim.crash('n1');
    await sim.run(30_000);
    expect(sim.node('n2').voters.role).toBe('observer');
    expect(sim.store('n3').writeCount).toBe(writeCount);
  });

  it('Q1, E22b: a torn record fails the node, and is neither used nor overwritten', async () => {
    const sim = await led();
    sim.store('n3').fail('torn');
    sim.crash('n1');
    await sim.run(10_000);
    sim.store('n3').fail(null);
    const { writeCount } = sim.store('n3');
    sim.restart('n3');
    sim.restart('n1');
    await nextLeader(sim, ['n1', 'n2']);
    expect(sim.node('n3').state).toBe('failed');
    expect(eventsOf(sim, 'n3', 'fault')).toMatchObject([{ code: 'storage-corrupt' }]);
    await sim.run(20_000);
    expect(sim.store('n3').writeCount).toBe(writeCount);
  });
});

describe('a store that recovers', () => {
  it.each(['write', 'lost-ack', 'hang'] as const)(
    'Q2a, E22: voters whose stores failed during an election elect a leader afterward (%s)',
    async (failure) => {
      const sim = await led();
      for (const id of ['n2', 'n3']) sim.store(id).fail(failure);
      sim.crash('n1');
      await sim.run(60_000);
      expect(leaderOf(sim)).toBeNull();
      for (const id of ['n2', 'n3']) sim.store(id).fail(null);
      await nextLeader(sim, undefined, 13_000);
      const faults = ['n2', 'n3'].flatMap((id) => eventsOf(sim, id, 'fault'));
      // Only the voter that campaigns writes, so the other knows only that nobody leads.
      expect(faults.map(({ code }) => code).sort()).toEqual(['no-leader', 'storage-failed']);
    },
  );

  it('Q2a: a voter that recovers does not disturb the leader, even without pre-vote', async () => {
    const sim = await led({ vote: { preVote: false } });
    sim.store('n3').fail('write');
    await settle(sim, sim.node('n1').leadership.transfer('n2'));
    await sim.run(20_000);
    const { epoch } = sim.node('n2').leadership;
    sim.store('n3').fail(null);
    await sim.run(20_000);
    expect(sim.node('n3').voters.role).toBe('voter');
    expect([leaderOf(sim), sim.node('n2').leadership.epoch]).toEqual(['n2', epoch]);
  });

  it.each([false, true])(
    'Q1e: a record that is readable but not durable is written again first (restart: %s)',
    async (isRestarted) => {
      const store = new FlakyStore();
      const sim = await led({ nodes: ['n1', 'n2', { id: 'n3', voter: false, store }] });
      store.failure = 'unsynced';
      sim.crash('n1');
      await sim.runUntil(() => store.cached !== store.durable, { withinMs: 10_000 });
      if (isRestarted) sim.restart('n3');
      await sim.run(30_000);
      expect([leaderOf(sim), sim.node('n3').voters.role]).toEqual([null, 'observer']);
      store.losePower();
      store.failure = null;
      await nextLeader(sim);
      expect(store.durable).toEqual(store.cached);
    },
  );

  it('E22a: a vote of the previous run that lands after the restart is no conflict', async () => {
    const store = new FlakyStore();
    const sim = await led({ nodes: ['n1', 'n2', { id: 'n3', voter: false, store }] });
    store.failure = 'late';
    sim.crash('n1');
    await sim.runUntil(() => store.lateCount > 0, { withinMs: 10_000 });
    store.failure = null;
    sim.restart('n3');
    await sim.run(100);
    store.land();
    await nextLeader(sim);
    expect(eventsOf(sim, 'n3', 'fault')).toEqual([]);
  });
});

describe('lost storage', () => {
  it('Q2a, E22: a voter is an observer until its store can be read', async () => {
    const sim = await led();
    sim.crash('n3');
    sim.store('n3').fail('read');
    sim.restart('n3');
    await sim.run(5000);
    expect(sim.node('n3').voters.role).toBe('observer');
    expect(eventsOf(sim, 'n3', 'fault')).toMatchObject([{ code: 'storage-failed' }]);
    expect(isLed(sim)).toBe(true);
    sim.store('n3').fail(null);
    await sim.runUntil(() => sim.node('n3').voters.role === 'voter', { withinMs: 10_500 });
  });

  it('Q2a, E22a: a write that hangs for 10 s counts as failed, and may still land', async () => {
    const store = new FlakyStore();
    store.failure = 'late';
    const sim = voting({ nodes: ['n1', 'n2', { id: 'n3', voter: false, store }] });
    await sim.run(9000);
    expect(eventsOf(sim, 'n3', 'fault')).toEqual([]);
    await sim.run(2000);
    expect([leaderOf(sim), sim.node('n3').voters.role]).toEqual([null, 'observer']);
    store.failure = null;
    store.land();
    await nextLeader(sim);
    expect(eventsOf(sim, 'n3', 'fault')).toMatchObject([{ code: 'storage-failed' }]);
  });

  it('Q1, E22b: a conflicting write to its record fails the voter', async () => {
    const store = memoryStore();
    const sim = await led({ nodes: ['n1', 'n2', { id: 'n3', voter: false, store }] });
    const key = `${sim.cluster}\nn3`;
    const before = (await store.read(key)) as Uint8Array;
    await store.write(key, new Uint8Array([...before, 0]), before);
    sim.crash('n1');
    await sim.run(15_000);
    expect(eventsOf(sim, 'n3', 'fault')).toMatchObject([{ code: 'storage-conflict' }]);
    expect(sim.node('n3').state).toBe('failed');
    expect(leaderOf(sim)).toBeNull();
  });

  it('Q2: a voter that leaves and restarts is still a voter', async () => {
    const sim = await led();
    sim.leave('n3');
    await sim.run(3000);
    sim.restart('n3');
    await sim.runUntil(() => sim.node('n3').voters.role === 'voter', { withinMs: 1000 });
    sim.crash('n2');
    sim.crash('n1');
    sim.restart('n1');
    await nextLeader(sim);
  });

  it('Q2: a leader whose disk fails ends its term and becomes an observer', async () => {
    const sim = await led({ nodes: 4 });
    const term = await termOf(sim, 'n1');
    sim.store('n1').fail('write');
    // A config change forces a write.
    expect(await settle(sim, sim.node('n1').voters.add('n4'))).toBe('lost');
    expect(term.signal.reason).toMatchObject({ code: 'storage-failed' });
    expect(sim.node('n1').leadership.isSelf).toBe(false);
    const at = sim.now;
    const next = await nextLeader(sim);
    expect(next).not.toBe('n1');
    expect(sim.now - at).toBeLessThan(1500);
    expect(sim.node('n1').voters.role).toBe('observer');
  });

  it('Q2: a voter that lost its storage cannot vote twice', async () => {
    // n2 votes for n1 and loses its storage, then n3 campaigns in the same epoch.
    const sim = await led();
    sim.net.partition([['n1'], ['n2', 'n3']]);
    sim.restart('n2', { amnesia: true });
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    expect(sim.node('n2').voters.role).not.toBe('voter');
    sim.net.heal();
    await nextLeader(sim);
  });

  it('Q2: no leader is elected after two of three voters lose their storage', async () => {
    const sim = await led();
    for (const id of ['n2', 'n3']) sim.restart(id, { amnesia: true });
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    for (const id of ['n2', 'n3']) expect(sim.node(id).voters.role).toBe('observer');
  });

  it('Q2: a leader that has lost its storage does not win its epoch again', async () => {
    const sim = await led({ vote: { voters: ['n1', 'n2', 'n3'] } });
    sim.crash('n3');
    sim.restart('n1', { amnesia: true });
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    sim.restart('n3');
    const next = await nextLeader(sim);
    expect(next).not.toBe('n1');
    expect(sim.node(next).leadership.epoch).toBe(2);
  });

  it('Q2: a node without a store is an observer that follows and never leads', async () => {
    const sim = await led({ nodes: ['n1', 'n2', 'n3', { id: 'n0', voter: false }] });
    expect(sim.node('n0').voters).toMatchObject({ role: 'observer', config: { version: 1 } });
    for (const id of ['n1', 'n2']) sim.crash(id);
    await sim.run(30_000);
    expect(leaderOf(sim)).toBeNull();
    sim.restart('n1');
    await nextLeader(sim);
    expect(leaderOf(sim)).not.toBe('n0');
  });

  it('Q2, Q9: repeated reloads with storage loss leave no stale voters in the config', async () => {
    const sim = await led();
    for (let round = 0; round < 3; round += 1) {
      for (const id of ['n3', 'n2']) {
        sim.restart(id, { amnesia: true });
        await sim.runUntil(() => sim.node(id).voters.role === 'voter' && isLed(sim), {
          withinMs: 60_000,
        });
      }
    }
    for (const id of sim.ids) {
      expect(votersOf(sim.node(id))).toBe('n1 n2 n3');
      expect(eventsOf(sim, id, 'violation')).toEqual([]);
    }
    sim.crash(leaderOf(sim) as string);
    await nextLeader(sim, others(sim));
  });
});
