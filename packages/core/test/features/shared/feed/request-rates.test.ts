import { expect, it } from 'vitest';
import { World } from './world.ts';

/** Counts the requests of one minute, in which `act` is called at every interval. */
async function measure(world: World, act?: () => unknown, intervalMs = 60_000) {
  const { sim, server } = world;
  const start = server.requests.length;
  for (let elapsed = 0; elapsed < 60_000; elapsed += intervalMs) {
    act?.();
    await sim.run(intervalMs);
  }

  const requests = server.requests.slice(start);
  const control = requests.filter(({ kind }) => kind === 'control').length;
  return { shared: requests.length - control, control };
}

/** With foreign cursors and no `compare`, each tab of a quiet feed needs a connection. */
async function setUp(tabs: number, cursors: 'numeric' | 'foreign, unordered' = 'numeric') {
  const world = new World(cursors, { tabs });
  world.server.set({ latenciesMs: [20] });
  await world.sim.run(3000);
  expect(world.connections).toHaveLength(cursors === 'numeric' ? 1 : tabs);
  return world;
}

it('H21j: five tabs probe a server that refuses less often than one would alone', async () => {
  const world = await setUp(5, 'foreign, unordered');
  world.server.set({ isDown: true });

  const { shared, control } = await measure(world);
  expect(shared).toBeGreaterThanOrEqual(6);
  expect(shared).toBeLessThan(control / 5);
});

it.each([
  ['one tab', 1],
  ['five tabs without compare', 5],
])(
  'H21k: a server that accepts and drops gets about the usual requests from %s',
  async (_, tabs) => {
    const world = await setUp(tabs, 'foreign, unordered');
    world.server.set({ endsResponses: true });

    const { shared, control } = await measure(world);
    expect(shared).toBeGreaterThanOrEqual(control);
    expect(shared).toBeLessThanOrEqual(1.5 * control);
  },
);

it('H21k: a server that drops after each new event gets about two requests a second', async () => {
  const world = await setUp(1);
  world.server.set({ endsResponses: true });

  const { shared } = await measure(world, () => world.server.post(), 250);
  expect(shared).toBeGreaterThanOrEqual(100);
  expect(shared).toBeLessThanOrEqual(125);
});

it('H21m: a follower that reloads every second causes one request in 25 s', async () => {
  const world = await setUp(1);
  let page = world.open();
  const reload = () => {
    page = world.reload(page);
  };

  expect(await measure(world, reload, 1000)).toEqual({ shared: 3, control: 60 });
});

it('H21k: an extra connection that ends as soon as it opens also reconnects within 3 s', async () => {
  const world = await setUp(2, 'foreign, unordered');
  world.server.set({ endsResponses: true });
  await world.sim.run(60_000);

  // The slack is for the response, and for an attempt of the main connection that is under way.
  const [, ...times] = world.requests
    .filter(({ kind }) => kind === 'extra')
    .map(({ startedAt }) => startedAt);
  const gaps = times.map((at, index) => (times[index + 1] ?? world.sim.now) - at);
  expect(gaps.length).toBeGreaterThan(10);
  expect(Math.max(...gaps)).toBeLessThan(3200);
});
