// Each story starts and ends with a healthy feed. While it waits for the tabs to settle, only time
// passes, because a failover, a new page or a server that recovers could hide a tab that is stuck.
import { expect } from 'vitest';
import { ALL_FAULTS, disturb, remount, TAB_FAULTS } from './faults.ts';
import type { Connection } from './server.ts';
import type { World } from './world.ts';

/** Long enough for a repair that waits for 25 s of silence, and for 25 s after another repair. */
const SETTLE_MS = 60_000;

export async function endEachResponse(world: World): Promise<void> {
  const { sim, server, reached } = world;
  const start = world.requests.length;
  server.set({ endsResponses: true });
  await disturb(world, ALL_FAULTS, 8);
  await sim.run(20_000);
  world.expectParity();

  // After one event, the tabs poll together, and get the next one as promptly as their controls.
  for (let count = 0; count < 2; count += 1) {
    server.post();
    await sim.run(3500);
    world.expectParity();
    expectLiveControl(world);
  }
  await expectRequests(world, 6, () => sim.run(10_000));

  for (const { kind, status } of world.requests.slice(start)) reached.add(`${kind} ${status}`);
  server.set({ endsResponses: false });
}

export async function finish(world: World): Promise<void> {
  const { sim, server, pick, reached } = world;
  const start = world.requests.length;
  // A tab that shows the status is never idle, so it would lead in every later round.
  if (world.leader && world.leader.shows !== 'events') world.reload(world.leader);
  if (world.pages.every(({ shows }) => shows === 'events')) world.open({ shows: 'status' });
  await disturb(world, ALL_FAULTS, pick([0, 3]));

  const isDown = pick([true, false]);
  if (isDown) reached.add('an end during an outage');
  server.post(pick([0, 40, 1200]));
  server.set({ isDown, finish: pick(['in the response', 'on the next request'] as const) });
  await disturb(world, TAB_FAULTS, pick([0, 2]));
  server.set({ isDown: false });
  await disturb(world, TAB_FAULTS, pick([0, 4]));
  await sim.runUntil(() => world.listeners.every(({ hasEnded }) => hasEnded));

  // Tabs that only listened are now idle and leave, so one that shows the status takes over. The
  // main connection may have yet to learn of the end, if the listeners all used extra ones.
  const { leader } = world;
  const main = world.requests.findLast(({ kind }) => kind === 'main');
  const hasMainEnded = main?.status === 'finished' && main.platform === leader?.platform;
  // A page that has just loaded may have asked for a retry before it learned of the end (H21l).
  const retryCount = world.pages.filter(
    ({ shows, feed }) => shows !== 'events' && feed.getSnapshot().status === 'connecting',
  ).length;
  await expectRequests(world, hasMainEnded ? retryCount : 3, () => sim.run(SETTLE_MS));
  if (hasMainEnded && world.leader && world.leader !== leader) reached.add('an idle leader left');

  world.expectParity();
  expectLiveControl(world);
  expect(world.connections).toHaveLength(0);
  for (const { id, feed } of world.pages.filter(({ shows }) => shows !== 'events')) {
    expect(feed.getSnapshot().status, `the status of ${id}`).toBe('ready');
  }
  for (const { kind, status } of world.requests.slice(start)) reached.add(`${kind} ${status}`);

  // A second answer follows on the same key, which the first one's end must not cut off.
  const saved = server.sent;
  server.set({ finish: undefined });
  server.post(pick([0, 5]));
  for (const page of world.pages) if (page.control) page.listen(saved);
}

export async function goSilent(world: World): Promise<void> {
  const { sim, server, pick, reached, hasWatchdog } = world;
  const cues = {
    online: () => world.online(),
    'a reload': () => world.reload(pick(world.followers)),
    'a new tab': () => world.open(),
    nothing: () => undefined,
  };

  // A second silence follows the first one's repair too closely to be repaired immediately.
  const steps = pick([0, 0, 2]);
  const silences = pick([1, 2]);
  let last = { cue: '', leader: world.leader, wasSilent: false };
  for (let count = 1; count <= silences; count += 1) {
    await disturb(world, ALL_FAULTS, steps);
    if (count === 1 && pick([true, false])) await startReplay(world);
    server.silence();
    server.post(pick([1, 1, 1200]));
    await disturb(world, TAB_FAULTS, steps);

    const event = pick(['online', 'a reload', 'a new tab'] as const);
    const cue = hasWatchdog ? pick([event, 'nothing'] as const) : event;
    const main = world.connections.find(({ kind }) => kind === 'main');
    last = { cue, leader: world.leader, wasSilent: main?.status === 'silent' };
    cues[cue]();
    await sim.run(1000);
    server.post();
    await sim.run(1000);

    const isImmediate = !hasWatchdog && cue !== 'a new tab' && count === 1 && steps === 0;
    if (isImmediate) world.expectParity();
  }

  await expectRequests(world, 2 * (world.listeners.length + 1), () => sim.run(SETTLE_MS));
  world.expectParity();
  expectLiveControl(world);

  // A failover replaces the connection anyway, so it proves nothing about repairs.
  if (last.wasSilent && last.leader === world.leader) reached.add(`silence, then ${last.cue}`);
}

/** Adds a listener that the leader's log cannot serve, and waits for its connection to open. */
async function startReplay(world: World): Promise<void> {
  const { sim, server, pick, reached } = world;
  const saved = server.sent;
  server.post(1200);
  await sim.run(500);

  // That is beyond the leader's log, or else most likely inside a batch.
  const listener = pick(world.listeners).page.listen(saved + 25);
  const isReplaying = () =>
    world.connections.some(
      ({ kind, status, position }) =>
        kind === 'extra' && status === 'open' && position < server.sent,
    );
  await sim.runUntil(() => isReplaying() || listener.latest === server.sent);
  if (isReplaying()) reached.add('silence during a replay');
}

export async function refuseLogin(world: World): Promise<void> {
  const { sim, server, pick, reached } = world;
  for (const listener of world.listeners) listener.stops = [];

  // The last response brings events, which even a tab that is paused gets before the error.
  if (pick([true, false])) sim.pause(pick(world.followers).id);
  server.post(pick([1, 40, 1200]));
  server.set({ isLoggedIn: false, endsResponses: true });
  const steps = pick([0, 5]);
  await sim.run(pick([100, 2000]));
  await disturb(world, TAB_FAULTS, steps);
  await expectRequests(world, world.pages.length, () => sim.run(30_000));

  for (const { page, stops } of world.listeners) {
    expect(stops, `${page.id} was not told of the stop ${sim.where()}`).not.toEqual([]);
    if (steps === 0) expect(stops).toEqual([server.sent]);
  }
  for (const { id, feed } of world.pages) {
    expect(feed.getSnapshot().status, `the status of ${id}`).toBe('error');
  }
  if (steps === 0) reached.add('events before a stop');

  // Nothing short of a page load presents the refused login again.
  await expectRequests(world, 0, async () => {
    world.online();
    await remount(world, pick(world.pages));
    pick(world.pages).listen(0);
    await sim.run(2000);
    if (world.leader && pick([true, false])) {
      world.close(world.leader, pick(['leave', 'crash'] as const));
      reached.add('a failover during a stop');
    }
    await sim.run(30_000);
  });

  await logIn(world);
}

async function logIn(world: World): Promise<void> {
  const { sim, server, pick, reached } = world;
  const { latenciesMs } = server.settings;
  if (pick([true, false])) {
    server.set({ latenciesMs: [2000] });
    world.open();
    await sim.runUntil(() => world.connections.length > 0);
    reached.add('a login during an attempt with the old cookie');
  }

  server.set({ isLoggedIn: true, endsResponses: false, latenciesMs });
  const { leader, followers } = world;
  // A tab that sleeps through the login still remembers the stop when it wakes up.
  if (followers.length > 0 && pick([true, false])) sim.pause(pick(followers).id);
  world.open({ shows: pick(['events', 'both'] as const) });

  await sim.run(pick([0, 10, 20, 30, 500]));
  if (leader && pick([true, false])) {
    world.close(leader, pick(['leave', 'crash'] as const));
    reached.add('a failover during a login');
  }
  await sim.run(pick([0, 1000]));
  world.wake();

  server.post();
  await sim.run(5000);
  world.expectParity();
  expectLiveControl(world);
}

/** The server keeps its connections but refuses new ones, so a needless repair stops the feed. */
export async function expireCookie(world: World): Promise<void> {
  const { sim, server, pick } = world;
  await disturb(world, ALL_FAULTS, 2);
  await world.expectRecovery();

  server.set({ isLoggedIn: false });
  await expectRequests(world, 0, async () => {
    world.online();
    // Such a snapshot needs an extra connection, whose 401 stops the whole feed (H21h).
    if (world.cursors !== 'foreign, unordered') world.reload(pick(world.followers));
    await world.expectRecovery();
  });

  expectLiveControl(world);

  // A listener at an unknown cursor asks with the old cookie, and the user logs in before the 401.
  const { latenciesMs } = server.settings;
  server.set({ latenciesMs: [2000] });
  pick(world.listeners).page.listen(-1);
  await sim.runUntil(() => world.connections.some(({ kind }) => kind === 'extra'));

  server.set({ isLoggedIn: true, latenciesMs });
  world.open();
}

/** Parity would mean nothing if every control were stuck too. */
function expectLiveControl({ pages, server }: World): void {
  expect(pages.map(({ control }) => control?.latest)).toContain(server.sent);
}

async function expectRequests(world: World, max: number, act: () => Promise<void>): Promise<void> {
  const start = world.requests.length;
  await act();

  const requests = world.requests
    .slice(start)
    .filter((request, index, all) => !isReopenedFromCursor(request, all[index + 1]));
  const list = requests.map(({ kind, startedAt, status }) => `${kind} at ${startedAt}: ${status}`);
  const message = `too many requests (${list.join(', ')}) ${world.sim.where()}`;
  expect(requests.length, message).toBeLessThanOrEqual(max);
}

/**
 * A leader that has no cursor connects without one, and starts over when the first one arrives
 * (H21f). Those two requests are one attempt.
 */
function isReopenedFromCursor(request: Connection, next: Connection | undefined): boolean {
  if (request.kind !== 'main' || request.after !== undefined) return false;
  return request.status === 'opening' && next?.kind === 'main' && next.after !== undefined;
}
