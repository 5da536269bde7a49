import { describe, expect, it, vi } from 'vitest';
import { endpointOf } from '../../../../src/features/service/endpoint.ts';
import { upTo } from '../simulated-feed.ts';
import type { Page } from './page.ts';
import { CURSORS, type Cursors } from './server.ts';
import { World } from './world.ts';

async function setUp(cursors: Cursors, { hasWatchdog = false } = {}) {
  const world = new World(cursors, { hasWatchdog });
  await world.traffic(2000);
  const first = world.leader as Page;
  const [follower, other] = world.followers as [Page, Page];
  const snapshots = () => new Set(world.listeners.map((each) => each.snapshots));
  return { world, sim: world.sim, server: world.server, first, follower, other, snapshots };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

describe.each(CURSORS)('with %s cursors', (cursors) => {
  it.each<[string, (setup: Setup) => unknown]>([
    ['a tab opens', ({ world }) => world.open()],
    ['the leader closes', ({ world, first }) => world.close(first)],
    ['the leader crashes', ({ world, first }) => world.close(first, 'crash')],
    ['the leader hangs', ({ sim, first }) => sim.pause(first.id)],
    ['the leader freezes', ({ sim, first }) => sim.freeze(first.id)],
    ['a follower freezes', ({ sim, follower }) => sim.freeze(follower.id)],
    ['every tab reloads', ({ world }) => world.pages.map((page) => world.reload(page))],
    ['the server restarts', ({ server }) => server.set({ isDown: true })],
  ])('H21: one snapshot is enough when %s', async (_, disturb) => {
    const setup = await setUp(cursors);
    const { world, server, snapshots } = setup;
    disturb(setup);
    await world.traffic(5000);

    server.set({ isDown: false });
    world.wake();
    await world.traffic(1000);
    await world.expectRecovery();
    expect(snapshots()).toEqual(new Set([1]));
  });

  it('H21c: a cursor that expires in an outage causes one new snapshot in each tab', async () => {
    const { world, server, snapshots } = await setUp(cursors);
    server.set({ isDown: true });
    await world.traffic(2000);
    server.set({ isDown: false, oldest: server.sent });
    await world.traffic(5000);
    await world.expectRecovery();
    expect(snapshots()).toEqual(new Set([2]));
  });
});

it('H21f: a paused tab delays no other, and replays once 100 MB have passed it', async () => {
  const { world, sim, server, follower, other, snapshots } = await setUp('opaque');
  const connects = world.requests.length;
  sim.pause(follower.id);
  server.padding = 'x'.repeat(2 ** 20);
  for (let count = 0; count < 100; count += 1) {
    server.post();
    await sim.run(50);
  }
  expect(other.listeners[0]?.latest).toBe(server.sent);
  expect(world.requests.length).toBe(connects);

  sim.resume(follower.id);
  await world.expectRecovery();
  expect(world.requests.length).toBeGreaterThan(connects);
  expect(snapshots()).toEqual(new Set([1]));
});

it("H21f: a tab that is less than 32 MiB behind catches up from the leader's queue", async () => {
  const { world, sim, server, follower } = await setUp('opaque');
  const connects = world.requests.length;
  sim.pause(follower.id);
  server.post(10_000);
  await sim.run(1000);
  sim.resume(follower.id);
  await world.expectRecovery();
  expect(world.requests.length).toBe(connects);
});

it('H21f: a listener that blocks the leader does not hold back its event', async () => {
  const { world, sim, server, first, follower, other } = await setUp('opaque');
  await sim.run(1000);
  world.onDelivery = (id) => {
    if (id !== first.id) return;
    // The simulator pauses between tasks. A blocked page does not finish its current one either.
    sim.pause(id);
    for (const session of endpointOf(sim.node(id), 'test').context.sessions.peers) {
      vi.spyOn(session, 'flush').mockReturnValue();
    }
  };

  server.post();
  await sim.run(200);
  for (const { listeners } of [follower, other]) expect(listeners[0]?.latest).toBe(server.sent);
});

it('H21g: eight tabs on a quiet feed share one connection with compare', async () => {
  // Without a watchdog, new tabs would have the quiet connection replaced (H21m).
  const { world, sim } = await setUp('foreign', { hasWatchdog: true });
  const connects = world.requests.length;
  for (let count = 3; count < 8; count += 1) {
    world.open();
    await sim.run(10_000);
  }
  expect(world.connections.length).toBe(1);
  await world.expectRecovery();
  expect(world.requests.length).toBe(connects);
});

// One tab in four that wakes up gets the leader's lock before it reads its queued messages.
it.each(upTo(12))(
  'H10b: a successor that slept through a login connects (seed %i)',
  async (seed) => {
    const world = new World('numeric', { seed, tabs: 2 });
    const { sim, server } = world;
    server.set({ isLoggedIn: false });
    await sim.run(2000);

    const successor = world.followers[0] as Page;
    sim.pause(successor.id);
    server.set({ isLoggedIn: true });
    world.open();
    await sim.run(500);

    world.close(world.leader as Page, 'crash');
    await sim.run(500);
    world.wake();
    await world.expectRecovery();
    expect(world.leader?.id).toBe(successor.id);
  },
);
