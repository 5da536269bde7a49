import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal } from './story.ts';

const source = readSnippet('docs/guide/rooms.md', '// poll.ts');
const { code } = await transform(source.replace(/^import .*|^export /gm, ''), { loader: 'ts' });
const { initial, actions } = new Function('defineRoom', `${code}; return poll;`)((each) => each);

async function openPoll() {
  const sim = simulateMode('devices', { nodes: 3, seed: 1 });
  const page = (id: string) => replicated(sim.node(id), 'poll', initial, { actions });
  await drive(sim, Promise.all(sim.ids.map((id) => page(id).ready())));
  await sim.run(3000);
  await drive(sim, page('n1').actions.open([...page('n1').online]));
  await sim.run(1000);
  const agree = (id: string) => page(id).actions.agree(page(id).value.id);
  return { sim, page, agree, results: () => sim.ids.map((id) => page(id).value.result) };
}

test.each(['n1', 'n3'])("the guide's poll is not decided by %s while it is cut off", async (id) => {
  const { sim, page, agree, results } = await openPoll();
  const others = sim.ids.filter((each) => each !== id);
  sim.net.partition([[id]]);
  await drive(sim, Promise.all(others.map((each) => agree(each))));
  await sim.run(90_000);
  expect([id, ...others].map((each) => page(each).value.result)).toEqual([
    'open',
    'accepted',
    'accepted',
  ]);

  await heal(sim);
  expect(results()).toEqual(Array(3).fill('accepted'));
});

test("the guide's poll waits while nobody has a majority, and then counts every vote", async () => {
  const { sim, agree, results } = await openPoll();
  await drive(sim, Promise.all(['n1', 'n2'].map((id) => agree(id))));
  sim.net.partition([['n1'], ['n2'], ['n3']]);
  await sim.run(90_000);
  expect(results()).toEqual(Array(3).fill('open'));

  await heal(sim);
  expect(results()).toEqual(Array(3).fill('accepted'));
});

test("the guide's poll stays closed, however often a cut-off guest has clicked", async () => {
  const { sim, agree, results } = await openPoll();
  await drive(sim, agree('n1'));
  sim.net.partition([['n3']]);
  const clicks = await drive(sim, Promise.allSettled(Array.from({ length: 8 }, () => agree('n3'))));
  expect(new Set(clicks.map(({ reason }) => reason?.message))).toEqual(
    new Set(['Too few voters are online']),
  );
  await sim.run(90_000);

  await heal(sim);
  expect(results()).toEqual(Array(3).fill('rejected'));
});
