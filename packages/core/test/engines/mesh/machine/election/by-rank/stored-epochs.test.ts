import { describe, expect, it } from 'vitest';
import { FlakyStore } from '../../../../../../../../test-support/flaky-store.ts';
import {
  cluster,
  eventsOf,
  follows,
  leaderOf,
  nextLeader,
  outcomeOf,
  settle,
  settled,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

const codesOf = (sim: Simulation, id: string) => eventsOf(sim, id, 'fault').map(({ code }) => code);
const slowStore = (sim: Simulation, ms: number) =>
  new FlakyStore((callback) => void sim.sleep(ms).then(callback));
const encode = (text: string) => new TextEncoder().encode(text);
const epochIn = ({ durable }: FlakyStore) => Number(new TextDecoder().decode(durable ?? undefined));

describe('a slow store', () => {
  it.each([400, 3000])(
    'E4b: a node that crashes as its term starts never reuses the epoch (%d ms per write)',
    async (ms) => {
      const sim = cluster({ nodes: 0 });
      const store = slowStore(sim, ms);
      sim.add('a', { store });
      for (const epoch of [1, 2, 3, 4]) {
        await nextLeader(sim);
        expect([sim.node('a').leadership.epoch, epochIn(store)]).toEqual([epoch, epoch]);
        sim.restart('a');
      }
    },
  );

  it.each([100, 2000])('E4b, E13: the target of a transfer stores first (%d ms)', async (ms) => {
    const sim = await settled({ nodes: 1 });
    const store = slowStore(sim, ms);
    sim.add('b', { store });
    await sim.run(6000);
    const transfer = outcomeOf(sim.node('n1').leadership.transfer('b'));
    await sim.runUntil(() => sim.node('b').leadership.isSelf, { withinMs: ms + 300 });
    expect(epochIn(store)).toBe(2);
    await sim.run(500);
    expect(transfer.value).toBe('done');
  });

  it('E4b: a node that is still storing the previous epoch waits for its own', async () => {
    const sim = await settled({ nodes: 1 });
    const store = slowStore(sim, 400);
    sim.add('b', { store });
    await sim.runUntil(() => follows(sim, 'n1'));
    sim.leave('n1');
    await sim.run(100);
    expect(epochIn(store)).toBe(0);

    await nextLeader(sim, ['b']);
    expect([sim.node('b').leadership.epoch, epochIn(store)]).toEqual([2, 2]);
  });

  it('Q10d: a target that hangs until the transfer has failed does not take over', async () => {
    const sim = await settled({ store: true });
    sim.pause('n3');
    const transfer = outcomeOf(sim.node('n1').leadership.transfer('n3'));
    await sim.run(8000);

    sim.resume('n3');
    await sim.run(3000);
    expect([transfer.value, leaderOf(sim)]).toEqual(['transfer-failed', 'n1']);
  });

  it('Q10d: a target drops the offer if the leader closes during its write', async () => {
    const sim = await settled({ nodes: 1 });
    for (const id of ['next', 'target']) {
      sim.add(id, { store: slowStore(sim, 400) });
      await sim.run(3000);
    }

    void sim.node('n1').leadership.transfer('target');
    await sim.run(100);
    sim.proof('n1');
    expect(await nextLeader(sim)).toBe('next');
  });

  it('E4c: a cluster in which every store is slow settles on one leader', async () => {
    const sim = cluster({ nodes: 0 });
    for (const id of ['a', 'b', 'c']) sim.add(id, { store: slowStore(sim, 2500) });
    await sim.run(20_000);
    const leader = await nextLeader(sim, undefined, 1);
    const { epoch } = sim.node(leader).leadership;
    await sim.run(30_000);
    expect([leaderOf(sim), sim.node(leader).leadership.epoch]).toEqual([leader, epoch]);
  });

  it('E4b: a follower does not overwrite its stored epoch with a lower one', async () => {
    const store = new FlakyStore();
    await store.write('', encode('9'), null);
    const sim = await settled({ nodes: 2 });
    sim.add('c', { store });
    await sim.run(5000);
    expect(epochIn(store)).toBeGreaterThanOrEqual(9);
  });
});

describe('a failing store', () => {
  it.each(['write', 'lost-ack', 'hang'] as const)(
    'E4c, E22: the next in line leads during a store failure, and the node recovers (%s)',
    async (failure) => {
      const sim = await settled({ store: true });
      sim.store('n2').fail(failure);
      sim.leave('n1');
      expect(await nextLeader(sim, ['n2', 'n3'], 1500)).toBe('n3');
      await sim.run(60_000);
      expect(sim.node('n3').members.map(({ candidate }) => candidate)).toEqual([false, true]);
      sim.store('n2').fail(null);
      sim.leave('n3');
      await nextLeader(sim, ['n2'], 10_500);
      expect(sim.node('n2').leadership.epoch).toBe(3);
      expect(codesOf(sim, 'n2')).toEqual(['storage-failed']);
      sim.restart('n2');
      await nextLeader(sim, ['n2']);
      expect(sim.node('n2').leadership.epoch).toBe(4);
    },
  );

  it('E22: a failed first read is retried', async () => {
    const sim = await settled({ nodes: 1, store: true });
    sim.store('n1').fail('read');
    sim.restart('n1');
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    sim.store('n1').fail(null);
    await nextLeader(sim, undefined, 10_500);
    expect(sim.node('n1').leadership.epoch).toBe(2);
    expect(codesOf(sim, 'n1')).toEqual(['storage-failed']);
  });

  it('E4c, E16: a leader that cannot store a higher epoch steps down in a merge', async () => {
    const sim = await settled({ store: true });
    sim.net.partition([['n1', 'n2'], ['n3']]);
    await sim.runUntil(() => sim.node('n3').leadership.isSelf, { withinMs: 60_000 });
    sim.store('n1').fail('write');
    sim.net.heal();
    expect(await nextLeader(sim, undefined, 30_000)).not.toBe('n1');
  });

  it('E22a: a write that times out and lands later is no conflict', async () => {
    const store = new FlakyStore();
    store.failure = 'late';
    const sim = cluster({ nodes: [{ id: 'a', store }] });
    await sim.runUntil(() => store.lateCount === 2, { withinMs: 20_000 });
    store.failure = null;
    store.land();
    await nextLeader(sim);
    expect(codesOf(sim, 'a')).toEqual(['storage-failed']);
  });

  it('E22a: a write of the previous run that lands after the first read is no conflict', async () => {
    const store = new FlakyStore();
    store.failure = 'late';
    const sim = cluster({ nodes: [{ id: 'a', store }] });
    await sim.runUntil(() => store.lateCount === 1);
    sim.restart('a');
    await sim.runUntil(() => store.lateCount === 2);
    store.failure = null;
    store.land();
    await nextLeader(sim);
    expect([sim.node('a').leadership.epoch, codesOf(sim, 'a')]).toEqual([2, []]);
  });

  it.each([null, 'unsynced'] as const)(
    'E22b: a second writer fails the node with storage-conflict (failure: %s)',
    async (failure) => {
      const store = new FlakyStore();
      const sim = await settled({ nodes: ['n1', { id: 'n2', store }, 'n3'] });
      const leading = outcomeOf(sim.node('n2').leadership.lead(() => undefined));
      store.failure = failure;
      if (failure) await settle(sim, sim.node('n1').leadership.transfer('n3'));
      await sim.run(200);
      store.cached = encode('7');
      sim.leave('n1');
      await sim.run(5000);
      expect([sim.node('n2').state, leading.value]).toEqual(['failed', 'storage-conflict']);
      expect(store.cached).toEqual(encode('7'));
      expect(follows(sim, 'n3', ['n3'])).toBe(true);
    },
  );
});

describe('leave()', () => {
  it('E22c: waits for the write in progress and the one behind it', async () => {
    const sim = await settled({ nodes: 2 });
    const store = slowStore(sim, 1500);
    sim.add('c', { store });
    await sim.runUntil(() => follows(sim, 'n1'));
    await settle(sim, sim.node('n1').leadership.transfer('n2'));
    await sim.runUntil(() => follows(sim, 'n2'));
    expect(epochIn(store)).toBe(0);
    await settle(sim, sim.node('c').leave());
    expect(epochIn(store)).toBe(2);
  });

  it('E22c: gives up on a write that hangs', async () => {
    const store = new FlakyStore();
    store.failure = 'late';
    const sim = cluster({ nodes: [{ id: 'a', store }] });
    await sim.runUntil(() => store.lateCount === 1);
    expect(await settle(sim, sim.node('a').leave(), 5100)).toBe('done');
    await sim.run(60_000);
    expect([store.lateCount, codesOf(sim, 'a')]).toEqual([1, []]);
  });
});
