import { describe, expect, test } from 'vitest';
import { drive, MODES, room } from './room.ts';

describe.each(MODES)('%s', (mode) => {
  test.each(['leave', 'crash', 'pause'] as const)(
    'R7 calls in flight take effect once and in order when the leader is lost (%s)',
    async (fault) => {
      const { sim, list, leader, followers } = await room(mode);
      const items = Array.from({ length: 40 }, (_, at) => `item ${at}`);
      const calls: Promise<number>[] = [];
      for (const item of items) {
        if (calls.push(list(followers[1]).actions.add(item)) === 20) sim[fault](leader);
        await sim.run(5);
      }
      expect(await drive(sim, Promise.all(calls))).toEqual(items.map((_, at) => at + 1));
      await sim.run(200);
      for (const id of followers) expect(list(id).value).toEqual(items);
    },
  );
});

test.each(MODES)('R2, R21: the state survives a restart of all (%s)', async (mode) => {
  const { sim, list, add } = await room(mode);
  await add('n2', 'kept');
  for (const id of sim.ids) sim.restart(id);
  await drive(sim, Promise.all(sim.ids.map((id) => list(id).ready())));
  for (const id of sim.ids) expect(list(id).value).toEqual(['kept']);
});

test.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])(
  'R11 with a signaling hint, a room of two survives the crash of %s within 2 s',
  async (victim, survivor) => {
    const { sim, list, add } = await room('devices', { nodes: 2 });
    await add(victim, 'before');
    sim.crash(victim);
    sim.hint(victim, 'away');
    await drive(sim, list(survivor).actions.add('after'), 2000);
    expect(list(survivor).value).toEqual(['before', 'after']);
  },
);
