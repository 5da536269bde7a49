import { expect, test, vi } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, room } from './room.ts';

test('R14: old members learn that they are outdated, and why they stall without new code', async () => {
  const { sim, list, add } = await room('devices');
  const onChange = vi.fn(() => list('n2').isOutdated);
  list('n2').addEventListener('change', onChange);
  const upgraded = replicated(sim.add('n4'), 'list', [], { actions: {}, version: 2 });
  await drive(sim, upgraded.ready());
  await sim.run(3000);
  expect(onChange).toHaveLastReturnedWith(true);
  expect(upgraded.isOutdated).toBe(false);
  sim.crash('n4');
  await expect(add('n2', 'in flight')).rejects.toThrow(/may still take effect.*is at version 2/);
  await expect(add('n2', 'later')).rejects.toMatchObject({ code: 'outdated-version' });
});
