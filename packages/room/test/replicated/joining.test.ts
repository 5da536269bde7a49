import type { Simulation } from '@doyen/core/testing';
import { describe, expect, test } from 'vitest';
import { drive, listOn, room } from './room.ts';
import { Wiretap } from './wiretap.ts';

const ONE_WAY_MS = 100;
const latencyMs = [ONE_WAY_MS, ONE_WAY_MS] as const;

/**
 * Counts the one-way trips from the moment that a new guest's links open. Disk writes round to
 * none.
 */
async function join(sim: Simulation) {
  // Discovery and dialing take one trip each.
  const linkedAt = sim.now + 2 * ONE_WAY_MS;
  const countTrips = () => Math.round((sim.now - linkedAt) / ONE_WAY_MS);
  const list = listOn(sim, sim.add('guest').id);
  await drive(sim, list.ready());
  const ready = countTrips();
  // On a real network, the call never arrives in the same task as the acknowledgment before it.
  await sim.run(10);
  await drive(sim, list.actions.add('first'));
  return { ready, firstAction: countTrips() };
}

describe('a newcomer among devices', () => {
  test.each([1, 2, 5])('R30: joins %i members in a fixed number of trips', async (nodes) => {
    const { sim } = await room('devices', { nodes, latencyMs });
    expect(await join(sim)).toEqual({ ready: 5, firstAction: 9 });
  });

  test.each([
    { bytes: 20_000, ready: 7 },
    // This one travels in parts, which takes two round trips to find the link's pace (R33).
    { bytes: 50_000, ready: 11 },
  ])('R30: votes only after it has downloaded $bytes bytes', async ({ bytes, ready }) => {
    const { sim, add } = await room('devices', { nodes: 1, latencyMs });
    await add('n1', 'x'.repeat(bytes));
    expect(await join(sim)).toEqual({ ready, firstAction: ready + 4 });
  });

  test.each([0, 50_000])(
    'R30: is ready only when later commits need its vote (%i bytes)',
    async (bytes) => {
      const { sim, list, add } = await room('devices', { nodes: 1, latencyMs });
      await add('n1', 'x'.repeat(bytes));
      const guest = list(sim.add('guest').id);
      await drive(sim, guest.ready());
      await add('n1', 'acknowledged');
      sim.crash('n1');
      await add('guest', 'later');
      expect(guest.value.slice(1)).toEqual(['acknowledged', 'later']);
    },
  );

  test('R30: does not vote before the coordinator knows its device', async () => {
    const { sim, list } = await room('devices', { nodes: 1, latencyMs });
    const guest = list(sim.add('guest', { device: 'n1' }).id);
    const wire = new Wiretap(sim);
    wire.drop = ({ from, message }) => from === 'guest' && 'profile' in message;
    await sim.run(3000);
    expect(wire.ofType('promise', 'n1')).not.toEqual([]);
    expect(guest.status).toBe('connecting');
    wire.drop = null;
    await drive(sim, guest.ready());
  });
});
