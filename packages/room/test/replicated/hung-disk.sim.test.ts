import type { Journal } from '@doyen/core/store';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { JournalDeadline } from '../../src/replicated/runtime/journal-deadline.ts';
import { drive, listOn, room, simulateMode } from './room.ts';
import { codesOf } from './story.ts';

/** Acts on a node twice a second, and returns how long each call took that needed over a second. */
async function stallsOf(sim: Simulation, id: string, forMs: number): Promise<number[]> {
  const stalls: number[] = [];
  for (const end = sim.now + forMs; sim.now < end; await sim.run(500)) {
    const startedAt = sim.now;
    await drive(sim, listOn(sim, id).actions.add('x'));
    if (sim.now - startedAt > 1000) stalls.push(Math.round((sim.now - startedAt) / 1000));
  }
  return stalls;
}

/**
 * Runs one operation of a node's journals inside `around`. Call it before the node opens the state.
 */
function wrapJournals(
  sim: Simulation,
  id: string,
  method: 'read' | 'append',
  around: (operation: () => Promise<string[]>) => Promise<string[]>,
): void {
  const { topology } = sim.node(id).engine;
  if (topology.kind !== 'quorum' || !topology.store?.journal) throw new Error('no journal');
  const { store } = topology;
  const open = topology.store.journal.bind(store);
  const journal = (key: string): Journal => {
    const inner = open(key);
    return { ...inner, [method]: (entry: string) => around(() => inner[method](entry)) };
  };
  Object.assign(topology, { store: { ...store, journal } });
}

async function open(sim: Simulation): Promise<string> {
  await drive(sim, Promise.all(sim.ids.map((id) => listOn(sim, id).ready())));
  await sim.run(3000);
  return sim.node('n1').leadership.current?.id as string;
}

/** Succeeds only if `id` votes, because another voter's disk is full. */
async function expectVote(sim: Simulation, id: string): Promise<void> {
  sim.store(sim.ids.find((other) => other !== id) as string).fail('write');
  expect(await stallsOf(sim, id, 2000)).toEqual([]);
}

describe('a disk that hangs', () => {
  it.each([
    ['leader', [5]],
    ['follower', []],
  ])('R20c: of a %s delays calls by %j s, and its vote returns with it', async (role, stalls) => {
    const { sim, leader, followers } = await room('quorum');
    const victim = role === 'leader' ? leader : followers[0];
    sim.store(victim).fail('hang');
    expect(await stallsOf(sim, leader, 60_000)).toEqual(stalls);
    expect(codesOf(sim, victim, 'fault')).toEqual(['storage-failed']);
    sim.store(victim).fail(null);
    await stallsOf(sim, leader, 3000);
    await expectVote(sim, victim);
  });

  it('R20c: has no vote', async () => {
    const { sim, list, leader, followers } = await room('quorum');
    sim.store(leader).fail('hang');
    sim.store(followers[0]).fail('write');
    const call = list(leader).actions.add('a');
    await sim.run(20_000);
    for (const id of sim.ids) expect(list(id).value).toEqual([]);
    sim.store(leader).fail(null);
    expect(await drive(sim, call, 5000)).toBe(1);
  });

  it('R20c: recovers even if its writes never settle, and is probed rarely', async () => {
    const sim = simulateMode('quorum');
    let victim = '';
    let lostCount = 0;
    for (const id of sim.ids)
      wrapJournals(sim, id, 'append', (append) => {
        if (id !== victim) return append();
        lostCount += 1;
        return new Promise(() => undefined);
      });
    const leader = await open(sim);
    victim = leader;
    expect(await stallsOf(sim, leader, 60_000)).toEqual([5]);
    expect(lostCount).toBe(4);
    victim = '';
    await stallsOf(sim, leader, 30_000);
    await expectVote(sim, leader);
  });

  it('R20c: is reported among tabs, whose calls wait for it', async () => {
    const { sim, list, leader } = await room('tabs');
    sim.browser.store.fail('hang');
    const call = list(leader).actions.add('a');
    await sim.run(10_000);
    expect(codesOf(sim, leader, 'fault')).toEqual(['storage-failed']);
    sim.browser.store.fail(null);
    expect(await drive(sim, call, 5000)).toBe(1);
  });
});

it.each(['read', 'append'] as const)(
  'R20c: disks that need 7 s for every %s still work',
  async (method) => {
    const sim = simulateMode('quorum');
    for (const id of sim.ids)
      wrapJournals(sim, id, method, async (operation) => {
        await new Promise<void>((resolve) => sim.node(id).engine.platform.timer(resolve, 7000));
        return operation();
      });
    for (const id of sim.ids) listOn(sim, id);
    await sim.runUntil(() => listOn(sim, 'n1').isReady, { withinMs: 120_000 });
    for (let count = 1; count <= 5; count += 1)
      expect(await drive(sim, listOn(sim, 'n1').actions.add('x'))).toBe(count);
  },
);

it('R20c: the limit doubles up to 60 s, and returns to 5 s after a quiet minute', async () => {
  const sim = simulateMode('devices', { nodes: 1 });
  const deadline = new JournalDeadline(sim.node('n1').engine.platform);
  for (const seconds of [5, 10, 20, 40, 60, 60]) {
    const hung = deadline.watch(new Promise(() => undefined));
    await expect(drive(sim, hung, 61_000)).rejects.toThrow(`within ${seconds} s`);
  }
  await sim.run(61_000);
  expect(deadline.timeoutMs).toBe(5000);
});
