import { expect, test } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';

test("the counter in the package's README counts five clicks across an outage", async () => {
  const snippet = readSnippet('packages/room/README.md', 'joinRoom(');
  const [, options] = /joinRoom\((.*?^})\);/ms.exec(snippet) ?? [];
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
});
