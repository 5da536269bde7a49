import { expect, test } from 'vitest';
import { drive, MODES, room } from './room.ts';

test.each(MODES)('time spent in a dialog does not count toward a timeout (%s)', async (mode) => {
  const { sim, list } = await room(mode);
  const call = list('n2').actions.add('item');
  sim.pause('n2');
  await sim.run(60_000);
  sim.resume('n2');
  expect(await drive(sim, call)).toBe(1);
});

test.each([
  ['n1', 'n2', ['a', 'b', 'c', 'established']],
  ['n2', 'n1', ['established', 'a', 'b', 'c']],
])(
  'R12: the room survives if %s shows a dialog while %s reloads',
  async (paused, reloaded, items) => {
    const { sim, list, add } = await room('devices', { nodes: 2 });
    await add(paused, 'established');
    sim.pause(paused);
    sim.restart(reloaded);
    for (const item of ['a', 'b', 'c']) await add(reloaded, item);
    sim.resume(paused);
    await sim.run(15_000);
    for (const id of sim.ids) expect(list(id).value).toEqual(items);
  },
);
