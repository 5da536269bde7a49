import { expect, it } from 'vitest';
import { state } from '../../../src/features/service/state.ts';
import { highestId, oldestNode } from '../../../src/index.ts';
import { simulate } from '../../../src/testing/simulator/simulate.ts';

/** A room whose first leader has set one value. */
async function room(nodes: number, election = oldestNode) {
  const sim = simulate({ seed: 1, nodes, election, started: (node) => void state(node, 'v', '') });
  const stateOf = (id: string) => state(sim.node(id), 'v', '');
  await sim.run(5000);
  const { leadership } = sim.node('n1');
  const { epoch } = leadership;
  leadership
    .lead((term) => {
      if (term.epoch === epoch) stateOf('n1').set(term, 'room');
    })
    .catch(() => undefined);
  await sim.run(1000);
  return { sim, values: () => new Set(sim.running.map((id) => stateOf(id).value)) };
}

it.each([
  { winner: 'two newcomers', ids: ['n2', 'n3'], election: oldestNode },
  { winner: 'a newcomer with a higher id', ids: ['n2'], election: highestId },
])('E20: a lone host keeps its values when it loses to $winner', async ({ ids, election }) => {
  const { sim, values } = await room(1, election);
  for (const id of ids) sim.add(id);
  sim.net.partition([ids]);
  await sim.run(6000);
  sim.net.heal();
  await sim.run(15_000);
  expect(values()).toEqual(new Set(['room']));
});

it('E20: a frozen host keeps its values when a newcomer has led alone', async () => {
  const { sim, values } = await room(1);
  sim.freeze('n1');
  sim.add('n2');
  await sim.run(8000);
  sim.thaw('n1');
  await sim.run(15_000);
  expect(values()).toEqual(new Set(['room']));
});

it('E20: the last copy survives when the winner crashes before sending its values', async () => {
  const { sim, values } = await room(2);
  sim.net.partition([['n2']]);
  await sim.run(20_000);
  sim.node('n2').leadership.addEventListener('change', ({ reason }) => {
    if (reason === 'merged') queueMicrotask(() => sim.crash('n1'));
  });
  sim.net.heal();
  await sim.run(35_000);
  expect(sim.running).toEqual(['n2']);
  expect(values()).toEqual(new Set(['room']));
});

it('E16: a host that froze before anyone joined still beats a returning guest', async () => {
  const { sim } = await room(1);
  sim.freeze('n1');
  await sim.run(3000);
  sim.thaw('n1');
  await sim.run(15_000);
  sim.add('n2');
  await sim.run(5000);
  sim.net.partition([['n2']]);
  await sim.run(30_000);
  sim.net.heal();
  await sim.run(15_000);
  expect(sim.node('n2').leadership.current?.id).toBe('n1');
});
