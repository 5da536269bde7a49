import { expect, it } from 'vitest';
import { settle, simulateService } from './simulated-service.ts';

const ONE_WAY_MS = 100;

it.each([1, 2, 5])(
  'L3a: a node that joins %i members has its first answer after five one-way trips',
  async (nodes) => {
    const { sim, db } = simulateService('mesh', ({ id }) => ({ who: () => id }), {
      nodes,
      latencyMs: [ONE_WAY_MS, ONE_WAY_MS],
    });
    await sim.run(5000);
    // Discovery and dialing take one trip each.
    const linkedAt = sim.now + 2 * ONE_WAY_MS;
    sim.add('guest');
    expect(await settle(sim, db('guest').who())).toBe('n1');
    // Two for the hellos, one for the catalog, and two for the call.
    expect((sim.now - linkedAt) / ONE_WAY_MS).toBeCloseTo(5);
  },
);
