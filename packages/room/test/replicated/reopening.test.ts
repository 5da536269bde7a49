import { expect, test } from 'vitest';
import { listOn, simulateMode } from './room.ts';

test('virtual time advances while a runUntil() condition calls replicated()', async () => {
  const sim = simulateMode('devices', { nodes: 2 });
  let checks = 0;
  await sim.runUntil(() => ++checks > 5000 || listOn(sim, 'n2').isReady);
  expect(listOn(sim, 'n2').isReady).toBe(true);
});
