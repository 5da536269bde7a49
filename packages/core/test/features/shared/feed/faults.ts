import type { Page, PageOptions } from './page.ts';
import type { World } from './world.ts';

type Fault = (world: World, page: Page) => unknown;

/** What users, components and the browser do to tabs. */
export const TAB_FAULTS: Fault[] = [
  (world, page) => world.close(page, 'crash'),
  (world, page) => world.close(page),
  (world, page) => world.reload(page, randomPage(world)),
  ({ sim }, { id }) => sim.running.includes(id) && sim.pause(id),
  ({ sim }, { id }) => sim.running.includes(id) && sim.freeze(id),
  (world) => world.pages.length < 6 && world.open(randomPage(world)),
  (world) => world.online(),
  (world, page) => page.listen(randomCopy(world)),
  (_, page) => page.listeners.splice(1, 1)[0]?.stop(),
  remount,
];

/** Those faults, and the ones of a server and a network that soon recover. */
export const ALL_FAULTS: Fault[] = [
  ...TAB_FAULTS,
  (_, page) => page.feed.reopen({ force: true }),
  ({ server, connections, pick }) => connections.length > 0 && server.close(pick(connections)),
  ({ server }) => server.post(1200),
  ({ server, pick }) => server.set({ oldest: server.sent - pick([0, 50]) }),
  async (world) => {
    world.server.set({ isDown: true });
    await world.traffic(world.pick([100, 2000]));
    world.server.set({ isDown: false });
  },
];

/** Injects random faults. Afterward every tab is awake, and at least two have a listener. */
export async function disturb(world: World, faults: Fault[], steps: number): Promise<void> {
  const { sim, pick } = world;
  for (let step = 0; step < steps; step += 1) {
    const page = pick([world.leader, undefined]) ?? pick<Page | undefined>(world.pages);
    if (!page || world.pages.length < pick([0, 3])) world.open(randomPage(world));
    else if (page.platform.condition === 'paused') sim.resume(page.id);
    else await pick(faults)(world, page);

    const ms = pick([3, 25, 25, 100, 1000, 4000]);
    await (pick([true, true, false]) ? world.traffic(ms) : sim.run(ms));
  }

  world.wake();
  while (world.pages.filter(({ control }) => control).length < 2) world.open();
  await sim.run(1);
}

/** Changes the route and returns, either before the feed's idle timeout or after it. */
export async function remount({ sim, pick }: World, page: Page): Promise<void> {
  page.stopListening();
  await sim.run(pick([0, 3000]));
  page.listen();
}

function randomPage(world: World): PageOptions {
  const shows = world.pick(['events', 'events', 'both', 'status'] as const);
  return { shows, saved: world.pick([undefined, randomCopy(world)]) };
}

function randomCopy({ server, pick }: World): number {
  return Math.max(0, server.sent - pick([0, 5, 200, 2000]));
}
