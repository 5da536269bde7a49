import { service } from '@doyen/core/service';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { ENGINES, settle } from '../../../core/test/features/service/simulated-service.ts';
import { leaderOf, start, termsWithin } from '../../../core/test/node/handovers.ts';
import { replicated } from '../../src/replicated/index.ts';

const MINUTE = 60_000;
const openState = (sim: Simulation, id: string, version: number) =>
  replicated(sim.node(id), 'list', [] as string[], {
    version,
    actions: { add: (list, item: string) => list.push(item) },
  });

describe.each(ENGINES)('handovers of a replicated state over the %s engine', (engine) => {
  it('A2: a failing service beside an outdated state settles where both work', async () => {
    const sim = await start({ engine });
    const db = service(sim.node('n1'), 'db', () => ({ who: () => 'n1' }));
    service(sim.node('n2'), 'db', () => Promise.reject(new Error('broken release')));
    openState(sim, 'n1', 0);
    const list = openState(sim, 'n2', 1);
    expect(await termsWithin(sim, 20 * MINUTE)).toBe(2);
    expect(await settle(sim, db.who())).toBe('n1');
    expect(await settle(sim, list.actions.add('a'))).toBe(1);
  });

  it('A2: preferVisible does not move leadership to outdated code', async () => {
    const sim = await start({ engine, preferVisible: { afterMs: 1000 } });
    openState(sim, 'n1', 1);
    openState(sim, 'n2', 0);
    sim.hide('n1');
    expect(await termsWithin(sim, 10 * MINUTE)).toBe(0);
  });

  it('R14: leadership returns to the upgraded member each time it wakes up', async () => {
    const sim = await start({ engine, nodes: 3 });
    for (const id of sim.ids) openState(sim, id, id === 'n3' ? 1 : 0);
    await sim.run(10_000);
    for (let nap = 0; nap < 3; nap++) {
      expect(leaderOf(sim)).toBe('n3');
      sim.pause('n3');
      await sim.run(10_000);
      sim.resume('n3');
      await sim.run(30_000);
    }
    expect(leaderOf(sim)).toBe('n3');
  });
});
