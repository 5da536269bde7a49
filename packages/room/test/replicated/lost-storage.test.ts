import type { Journal } from '@doyen/core/store';
import { expect, test } from 'vitest';
import { drive, listOn, simulateMode } from './room.ts';

/** Two tabs, each of which cannot reach the journal while its id is in `lost`. */
async function twoTabs() {
  const sim = simulateMode('tabs', { nodes: ['a', 'b'] });
  const lost = new Set<string>();
  const fail = () => Promise.reject(new DOMException('Connection lost', 'UnknownError'));
  for (const id of sim.ids) {
    const { engine } = sim.node(id).featureHost;
    const topology = engine.topology as { journal(key: string): Journal };
    Object.defineProperty(engine, 'topology', { value: topology });
    const open = topology.journal;
    topology.journal = (key) => {
      const journal = open(key);
      return {
        ...journal,
        read: () => (lost.has(id) ? fail() : journal.read()),
        append: (entry) => (lost.has(id) ? fail() : journal.append(entry)),
      };
    };
  }
  await drive(sim, Promise.all(sim.ids.map((id) => listOn(sim, id).ready())));
  const [leader, follower] = sim.node('a').leadership.isSelf ? ['a', 'b'] : ['b', 'a'];
  const add = (id: string) => listOn(sim, id).actions.add(id);
  return { sim, lost, leader, follower, add };
}

test('R20b: a healthy tab coordinates until the leader has its storage back', async () => {
  const { sim, lost, leader, follower, add } = await twoTabs();
  lost.add(leader);
  expect(await drive(sim, add(follower), 5000)).toBe(1);
  await sim.run(30_000);
  expect(await drive(sim, add(leader), 500)).toBe(2);
  expect(sim.node(leader).inspect().replicas).toMatchObject([{ coordinator: follower }]);

  lost.clear();
  await sim.run(3000);
  expect(sim.node(leader).inspect().replicas).toMatchObject([{ coordinator: leader }]);
  expect(await drive(sim, add(follower), 500)).toBe(3);
});

test.each(['leader', 'follower'] as const)(
  'R20b: if every tab loses its storage, calls wait until the %s has it back',
  async (role) => {
    const { sim, lost, add, ...ids } = await twoTabs();
    lost.add('a').add('b');
    const calls = Promise.all([add('a'), add('b')]);
    await sim.run(15_000);
    expect(listOn(sim, 'a').value).toEqual([]);
    lost.delete(ids[role]);
    expect((await drive(sim, calls, 5000)).sort()).toEqual([1, 2]);
  },
);

test('R20b: a call that times out blames the storage', async () => {
  const { sim, lost, add } = await twoTabs();
  lost.add('a').add('b');
  await expect(drive(sim, add('a'))).rejects.toThrow('IndexedDB');
});
