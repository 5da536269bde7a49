import { simulate } from '@doyen/core/testing';
import { replicated } from '@doyen/room/replicated';
import { expect, test } from 'vitest';

test('issues each ticket once when the leader crashes', async () => {
  const sim = simulate({ seed: 1, nodes: ['a', 'b', 'c'] });
  const open = (id: string) =>
    replicated(sim.node(id), 'tickets', { last: 0 }, { actions: { take: (s) => ++s.last } });
  const [a, b, c] = [open('a'), open('b'), open('c')];

  const [first] = await Promise.all([a.actions.take(), sim.run(10_000)]);
  expect(sim.node('a').leadership.isSelf).toBe(true);

  sim.crash('a');
  const [second] = await Promise.all([b.actions.take(), sim.run(20_000)]);

  expect([first, second]).toEqual([1, 2]);
  expect(c.value).toEqual({ last: 2 });
});
