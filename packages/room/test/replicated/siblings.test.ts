import { expect, test } from 'vitest';
import { drive, listOn, room } from './room.ts';

test('R21: a tab inherits from one that came and went while it was frozen', async () => {
  const { sim, list, add } = await room('devices', { nodes: 1 });
  await add('n1', 'before');
  await sim.run(15_000);
  sim.pause('n1');
  sim.add('sibling', { device: 'n1' });
  sim.net.partition([['sibling']]);
  await add('sibling', 'meanwhile');
  sim.crash('sibling');
  await sim.run(10_000);
  sim.resume('n1');
  await add('n1', 'after');
  await sim.run(10_000);
  expect([...list('n1').value].sort()).toEqual(['after', 'before', 'meanwhile']);
});

test('R22: the calls that a copy already contains are not pending', async () => {
  const { sim, add } = await room('devices', { nodes: 1 });
  await add('n1', 'saved');
  sim.restart('n1');
  const list = listOn(sim, 'n1');
  const counts = new Set<number>();
  list.subscribe(() => counts.add(list.pending));
  await drive(sim, list.ready());
  expect([...counts]).toEqual([0]);
});
