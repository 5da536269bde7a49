import { describe, it } from 'vitest';
import { seeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { TIMEOUT_MS } from '../../sim/failures.ts';
import { CURSORS, simulateWorld } from './world.ts';

describe.each(CURSORS)('with %s cursors', (cursors) => {
  it.each(seeds(6))(
    'H21: under random faults, every listener gets each event once and in order (seed %i)',
    { timeout: TIMEOUT_MS },
    async (seed) => {
      const world = simulateWorld(cursors, seed);
      const { sim, server, pick, listeners, connections, handles } = world;
      const repairs = new Map<string, () => unknown>();
      const faults: ((id: string) => unknown)[] = [
        (id) => repairs.set(id, () => sim.restart(id)) && sim.crash(id),
        (id) => repairs.set(id, () => sim.restart(id)) && sim.leave(id),
        (id) => repairs.set(id, () => sim.resume(id)) && sim.pause(id),
        (id) => repairs.set(id, () => sim.thaw(id)) && sim.freeze(id),
        () => sim.ids.length < 6 && sim.add(`new${sim.ids.length}`),
        (id) => handles.get(id)?.reopen({ force: true }),
        (id) => [...connections].findLast(([, tab]) => tab === id)?.[0].fail(new Error('Dropped')),
        (id) => world.listen(sim.node(id), Math.max(0, server.sent - pick([0, 5, 200, 2000]))),
        (id) => [...listeners].filter((listener) => listener.id === id)[1]?.stop(),
        () => Object.assign(server, { sent: server.sent + 1200 }),
        () => Object.assign(server, { oldest: server.sent - pick([0, 50]) }),
        async () => {
          server.isDown = true;
          await world.traffic(pick([100, 2000]));
          server.isDown = false;
        },
      ];

      await world.traffic(500);
      for (let step = 0; step < 40; step += 1) {
        const id = pick([world.leader() ?? pick(sim.ids), pick(sim.ids)]);
        const repair = repairs.get(id);
        repairs.delete(id);
        await (repair ?? pick(faults))(id);

        const ms = pick([25, 25, 100, 1000, 4000]);
        await (pick([true, true, false]) ? world.traffic(ms) : sim.run(ms));
      }

      for (const repair of repairs.values()) repair();
      await world.check();
    },
  );
});
