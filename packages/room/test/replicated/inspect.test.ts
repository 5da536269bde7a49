import { expect, test } from 'vitest';
import { drive, listOn, simulateMode } from './room.ts';

test('inspect() shows who runs a state and how many actions are pending', async () => {
  const sim = simulateMode('devices');
  const call = listOn(sim, 'n2').actions.add('item');
  expect(sim.node('n2').inspect().replicas).toEqual([
    { name: 'list', coordinator: null, version: null, committedActions: 0, pendingActions: 1 },
  ]);
  await drive(sim, call);
  expect(sim.node('n2').inspect()).toMatchObject({
    leader: { id: 'n1' },
    replicas: [{ coordinator: 'n2', version: 0, committedActions: 1, pendingActions: 0 }],
  });
  expect(sim.node('n1').inspect().replicas).toEqual([]);
});
