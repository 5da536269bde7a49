import { expect, test } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';

test.each(['docs/index.md', 'packages/room/README.md'])(
  'the counter in %s counts five clicks across an outage',
  async (file) => {
    const [, options] = /joinRoom\((.*?^})\);/ms.exec(readSnippet(file, 'joinRoom(')) ?? [];
    const { initial, actions, overwrite } = new Function('secretFromUrl', `return ${options}`)(
      String,
    );
    const sim = simulateMode('devices', { nodes: ['ann', 'bob'] });
    const open = (user: string) =>
      replicated(sim.node(user), 'room', initial, { actions: { add: actions.add }, overwrite });
    const [ann, bob] = [open('ann'), open('bob')];
    await sim.run(10_000);
    sim.net.partition([['ann'], ['bob']]);
    await sim.run(30_000);
    for (const room of [ann, ann, ann, bob, bob]) await drive(sim, room.actions.add());
    sim.net.heal();
    await sim.run(30_000);
    expect([ann.value, bob.value]).toEqual([{ count: 5 }, { count: 5 }]);
  },
);
