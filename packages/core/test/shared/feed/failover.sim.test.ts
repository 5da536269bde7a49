import { describe, expect, it, vi } from 'vitest';
import { endpointOf } from '../../../src/features/service/endpoint.ts';
import { CURSORS, simulateWorld } from './world.ts';

async function setUp(cursors: (typeof CURSORS)[number]) {
  const world = simulateWorld(cursors);
  await world.traffic(2000);
  const first = world.leader();
  const [follower, other] = world.sim.ids.filter((id) => id !== first) as [string, string];
  const listenerOf = (id: string) => [...world.listeners].find((each) => each.id === id);
  const snapshots = () => new Set([...world.listeners].map((each) => each.snapshots));
  return { ...world, first, follower, other, listenerOf, snapshots };
}

type World = Awaited<ReturnType<typeof setUp>>;

describe.each(CURSORS)('with %s cursors', (cursors) => {
  it.each<[string, (world: World) => unknown]>([
    ['a tab opens', ({ sim }) => sim.add('late')],
    ['the leader closes', ({ sim, first }) => sim.leave(first)],
    ['the leader crashes', ({ sim, first }) => sim.crash(first)],
    ['the leader hangs', ({ sim, first }) => sim.pause(first)],
    ['the leader freezes', ({ sim, first }) => sim.freeze(first)],
    ['a follower freezes', ({ sim, follower }) => sim.freeze(follower)],
    ['every tab reloads', ({ sim }) => sim.ids.map((id) => [sim.leave(id), sim.restart(id)])],
    ['the server restarts', ({ server }) => Object.assign(server, { isDown: true })],
  ])('H21: one snapshot is enough when %s', async (_, disturb) => {
    const world = await setUp(cursors);
    disturb(world);
    await world.traffic(5000);

    world.server.isDown = false;
    for (const id of world.sim.running) world.sim.resume(id);
    await world.traffic(1000);
    await world.check();
    expect(world.snapshots()).toEqual(new Set([1]));
  });

  it('H21c: a cursor that expires in an outage causes one new snapshot in each tab', async () => {
    const { server, traffic, check, snapshots } = await setUp(cursors);
    server.isDown = true;
    await traffic(2000);
    Object.assign(server, { isDown: false, oldest: server.sent });
    await traffic(5000);
    await check();
    expect(snapshots()).toEqual(new Set([2]));
  });
});

it('H21f: a paused tab delays no other, and replays once 100 MB have passed it', async () => {
  const { sim, server, follower, other, listenerOf, check, snapshots } = await setUp('opaque');
  const { connects } = server;
  sim.pause(follower);
  server.padding = 'x'.repeat(2 ** 20);
  for (let count = 0; count < 100; count += 1) {
    server.sent += 1;
    await sim.run(50);
  }
  expect(listenerOf(other)?.latest).toBe(server.sent);
  expect(server.connects).toBe(connects);

  sim.resume(follower);
  await check();
  expect(server.connects).toBeGreaterThan(connects);
  expect(snapshots()).toEqual(new Set([1]));
});

it("H21f: a tab that is less than 32 MiB behind catches up from the leader's queue", async () => {
  const { sim, server, follower, check } = await setUp('opaque');
  const { connects } = server;
  sim.pause(follower);
  server.sent += 10_000;
  await sim.run(1000);
  sim.resume(follower);
  await check();
  expect(server.connects).toBe(connects);
});

it('H21f: a listener that blocks the leader does not hold back its event', async () => {
  const { sim, server, first, follower, other, listenerOf, onDelivery } = await setUp('opaque');
  await sim.run(1000);
  onDelivery.mockImplementation((id) => {
    if (id !== first) return;
    // The simulator pauses between tasks. A blocked page does not finish its current one either.
    sim.pause(id);
    for (const session of endpointOf(sim.node(id), 'test').context.sessions.peers) {
      vi.spyOn(session, 'flush').mockReturnValue();
    }
  });

  server.sent += 1;
  await sim.run(200);
  for (const id of [follower, other]) expect(listenerOf(id)?.latest).toBe(server.sent);
});

it('H21g: eight tabs on a quiet feed share one connection with compare', async () => {
  const { sim, server, connections, check } = await setUp('foreign');
  const { connects } = server;
  for (let count = 3; count < 8; count += 1) {
    sim.add(`new${count}`);
    await sim.run(10_000);
  }
  expect(connections.size).toBe(1);
  await check();
  expect(server.connects).toBe(connects);
});
