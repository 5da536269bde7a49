// Visitors that reach each other only through a room's server, as with `joinRoom({ server })`.
import { describe, expect, it } from 'vitest';
import {
  cluster,
  eventsOf,
  follows,
  isLed,
  knowsAll,
  others,
  settle,
  termOf,
} from '../../../../../../../test-support/simulated-cluster.ts';
import { linkSiblingsLocally } from '../../../../../../../test-support/simulated-links.ts';
import { SERVER_ID } from '../../../../../src/base/member.ts';
import type { SimNode, Simulation } from '../../../../../src/testing/index.ts';

/**
 * Opens a room with round trips of about 100 ms. Only the tabs of a device have links to each
 * other. Unless `isQuiet` is set, every node gets an input every few seconds, which keeps the room
 * from resting without sending any message.
 */
async function openRoom(size: number, leader: string, { tabs = 1, isQuiet = false } = {}) {
  const visitors = Array.from({ length: size }, (_, index) => `v${index}`);
  const deviceOf = (id: string) => Math.floor(visitors.indexOf(id) / tabs);
  const use = ({ engine }: SimNode): void => {
    const repeat = (): void => {
      engine.keepAlive();
      engine.platform.timer(repeat, 9000);
    };
    engine.platform.timer(repeat, 9000);
  };
  const started = (node: SimNode) => (isQuiet ? linkSiblingsLocally(node, deviceOf) : use(node));
  const sim = cluster({ nodes: [leader], latencyMs: [45, 55], started });
  if (leader !== SERVER_ID) sim.add(SERVER_ID, { candidate: false });
  await sim.runUntil(() => follows(sim, leader));
  for (const id of visitors) if (id !== leader) sim.add(id);
  for (const one of visitors)
    for (const two of visitors) if (deviceOf(one) < deviceOf(two)) sim.net.cut(one, two);
  await sim.run(30_000);
  expect([knowsAll(sim), follows(sim, leader)]).toEqual([true, true]);
  return sim;
}

async function messagesPerMinute(sim: Simulation): Promise<number> {
  const before = sim.stats(SERVER_ID).messagesReceived;
  await sim.run(20_000);
  return (3 * (sim.stats(SERVER_ID).messagesReceived - before)) / others(sim, SERVER_ID).length;
}

async function expectLinearTraffic(sim: Simulation): Promise<void> {
  expect(await messagesPerMinute(sim)).toBeLessThanOrEqual(2000 / 16);
}

async function expectRest(sim: Simulation): Promise<void> {
  await sim.run(25_000);
  expect(await messagesPerMinute(sim)).toBeLessThanOrEqual(3);
}

/** Returns how long it takes until everyone else sees `id` with this status. */
function timeUntil(sim: Simulation, id: string, status: 'alive' | 'suspect' | 'gone') {
  const statusAt = (observer: string) =>
    sim.node(observer).members.find((member) => member.id === id)?.status ?? 'gone';
  const observers = others(sim, id);
  return sim.runUntil(() => observers.every((observer) => statusAt(observer) === status));
}

/** Drops what the server sends to these visitors, too briefly for their links to fail. */
async function dropBriefly(sim: Simulation, ids: string[]): Promise<void> {
  for (const id of ids) sim.net.cut(SERVER_ID, id, { oneWay: true });
  await sim.run(300);
  for (const id of ids) sim.net.join(SERVER_ID, id);
}

describe.each([
  [4, SERVER_ID, 1],
  [4, 'v0', 1],
  [16, SERVER_ID, 1],
  [12, 'v0', 3],
  [30, 'v0', 1],
])('%i visitors, led by %s, with %i tabs per device', (size, leader, tabs) => {
  it('M24: arrive without suspicion, and each send the server two messages a second', async () => {
    const sim = await openRoom(size, leader, { tabs });
    await expectLinearTraffic(sim);
    expect(sim.ids.flatMap((id) => eventsOf(sim, id, 'membersuspect'))).toEqual([]);
  });

  it('M24a: all notice a visitor that hangs, returns, vanishes or closes its socket', async () => {
    const sim = await openRoom(size, leader, { tabs });
    sim.pause('v3');
    expect(await timeUntil(sim, 'v3', 'suspect')).toBeLessThan(3600);
    sim.resume('v3');
    expect(await timeUntil(sim, 'v3', 'alive')).toBeLessThan(500);
    sim.crash('v1');
    expect(await timeUntil(sim, 'v1', 'gone')).toBeLessThan(24_000);
    sim.net.reconnect(SERVER_ID, 'v2');
    sim.crash('v2');
    expect(await timeUntil(sim, 'v2', 'gone')).toBeLessThan(24_000);
    await expectLinearTraffic(sim);
  });

  it('M24: all notice a silent server, and stop probing each other after it returns', async () => {
    const sim = await openRoom(size, leader, { tabs });
    sim.pause(SERVER_ID);
    expect(await timeUntil(sim, SERVER_ID, 'suspect')).toBeLessThan(4000);
    const isIsolated = () => sim.awake.every((id) => sim.node(id).state === 'isolated');
    expect(await sim.runUntil(isIsolated)).toBeLessThan(3500);
    sim.resume(SERVER_ID);
    expect(await sim.runUntil(() => knowsAll(sim))).toBeLessThan(3000);
    await sim.run(20_000);
    await expectLinearTraffic(sim);
  });

  it('M26c: in a quiet room, all notice a visitor that hangs, returns or closes its socket', async () => {
    const sim = await openRoom(size, leader, { tabs, isQuiet: true });
    await expectRest(sim);
    // The longest wait starts just after a keepalive.
    const { messagesReceived } = sim.stats('v3');
    await sim.runUntil(() => sim.stats('v3').messagesReceived > messagesReceived);
    sim.pause('v3');
    expect(await timeUntil(sim, 'v3', 'suspect')).toBeLessThan(30_000);
    sim.resume('v3');
    expect(await timeUntil(sim, 'v3', 'alive')).toBeLessThan(500);
    await expectRest(sim);
    sim.net.reconnect(SERVER_ID, 'v2');
    sim.crash('v2');
    expect(await timeUntil(sim, 'v2', 'gone')).toBeLessThan(24_000);
    await expectRest(sim);
  });

  it('M26c: in a quiet room, all notice a silent server, and rest after it returns', async () => {
    const sim = await openRoom(size, leader, { tabs, isQuiet: true });
    await expectRest(sim);
    sim.pause(SERVER_ID);
    expect(await timeUntil(sim, SERVER_ID, 'suspect')).toBeLessThan(30_000);
    sim.resume(SERVER_ID);
    expect(await sim.runUntil(() => knowsAll(sim))).toBeLessThan(3000);
    await expectRest(sim);
  });
});

it.each([
  [4, 'a room in use', 6000],
  [16, 'a room in use', 6000],
  [4, 'a quiet room', 32_000],
  [16, 'a quiet room', 32_000],
])('M24a: %i visitors of %s replace a hung leader without a merge', async (size, kind, maxMs) => {
  const sim = await openRoom(size, 'v0', { isQuiet: kind === 'a quiet room' });
  const since = sim.now;
  sim.pause('v0');
  const isReplaced = () =>
    sim.awake.some((id) => sim.node(id).leadership.isSelf && follows(sim, id, sim.awake));
  expect(await sim.runUntil(isReplaced)).toBeLessThan(maxMs);
  const changes = sim.awake.flatMap((id) => eventsOf(sim, id, 'change', since));
  expect(JSON.stringify(changes)).not.toContain('merged');
});

it('M24: 16 visitors stop probing each other after the server restarts', async () => {
  const sim = await openRoom(16, SERVER_ID);
  sim.restart(SERVER_ID);
  await sim.run(15_000);
  expect([knowsAll(sim), isLed(sim)]).toEqual([true, true]);
  await expectLinearTraffic(sim);
});

it('M24: 30 visitors that arrive at once do not probe each other', async () => {
  const sim = await openRoom(30, SERVER_ID);
  // Thirty seconds of heartbeats, and a few messages each to join.
  expect(sim.stats(SERVER_ID).messagesReceived / 30).toBeLessThan(60 + 15);
});

it('M24c: a visitor that led alone while offline does not depose the leader', async () => {
  const sim = await openRoom(6, 'v0');
  sim.net.cut(SERVER_ID, 'v3');
  await sim.runUntil(() => sim.node('v3').leadership.isSelf);
  sim.net.join(SERVER_ID, 'v3');
  await sim.run(10_000);
  expect([knowsAll(sim), follows(sim, 'v0')]).toEqual([true, true]);
});

it('M24: a visitor that leads has a valid term, and can confirm it', async () => {
  const sim = await openRoom(16, 'v0');
  const term = await termOf(sim, 'v0');
  const until = sim.now + 15_000;
  expect(await sim.runUntil(() => !term.isValid() || sim.now >= until)).toBeGreaterThan(14_999);
  expect(await settle(sim, term.confirm(), 500)).toBe('done');
});

it('M24a: a visitor that misses an accusation is told again', async () => {
  // With only two, no other visitor can pass it on.
  const sim = await openRoom(2, SERVER_ID);
  sim.crash('v1');
  await sim.runUntil(() => eventsOf(sim, SERVER_ID, 'membersuspect').length > 0);
  await dropBriefly(sim, ['v0']);
  expect(await timeUntil(sim, 'v1', 'suspect')).toBeLessThan(2000);
});

it.each(['suspect', 'gone'] as const)(
  'M24b: all see a visitor that was %s return, although its broadcast is lost',
  async (status) => {
    const sim = await openRoom(16, 'v0');
    sim.pause('v3');
    await timeUntil(sim, 'v3', status);
    sim.resume('v3');
    await dropBriefly(sim, others(sim, SERVER_ID, 'v3'));
    expect(await sim.runUntil(() => knowsAll(sim))).toBeLessThan(2000);
  },
);
