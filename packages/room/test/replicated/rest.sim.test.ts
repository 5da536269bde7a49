// Rooms with a server, in which nothing happens for a while.

import type { Term } from '@doyen/core';
import { SERVER_ID } from '@doyen/core/internal';
import { service } from '@doyen/core/service';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it, vi } from 'vitest';
import { halved } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { eventsOf, termOf } from '../../../../test-support/simulated-cluster.ts';
import { type NamedRoomOptions, usedRoom } from './named-room.ts';
import { drive } from './room.ts';

const SEEDS = halved([1, 2, 3, 4, 5]);

interface Options extends NamedRoomOptions {
  readonly roundTripMs?: number;
  readonly leader?: string;
  readonly morePages?: readonly string[];
}

/** Opens a room, and checks that it comes to rest. The seed decides when the keepalives are due. */
async function restedRoom({ roundTripMs = 40, leader, morePages = [], ...options }: Options = {}) {
  const room = await usedRoom(options);
  const { sim, ada, bob, cat, server } = room;
  sim.net.latency([roundTripMs / 2, roundTripMs / 2]);
  const pages = [ada, bob, cat, ...morePages.map((id) => room.open(id))];
  if (leader) await drive(sim, server.node.leadership.transfer(leader));
  await sim.run(30_000 + 4000 * sim.seed);
  await expectRest(sim, sim.ids);
  const statuses = new Set<string>();
  for (const page of pages) page.subscribe(() => statuses.add(page.status));
  return { ...room, pages, statuses };
}

/** The most messages that one of these pages sends, also to its siblings. */
async function mostSent(sim: Simulation, ids: readonly string[], ms: number): Promise<number> {
  const pages = ids.filter((id) => id !== SERVER_ID);
  const before = pages.map((id) => ({ id, count: sim.stats(id).messagesSent }));
  await sim.run(ms);
  return Math.max(...before.map(({ id, count }) => sim.stats(id).messagesSent - count));
}

async function expectRest(sim: Simulation, ids: readonly string[]): Promise<void> {
  expect(await mostSent(sim, ids, 60_000)).toBeLessThanOrEqual(3);
}

async function timeOf(sim: Simulation, act: () => Promise<unknown>): Promise<number> {
  const startedAt = sim.now;
  await act();
  return sim.now - startedAt;
}

describe('a quiet room', () => {
  it('M26: runs no timers but those of the keepalive, in pages, siblings and the server', async () => {
    const { sim, statuses, bob } = await restedRoom({ morePages: ['ada/2', 'ada/3'] });
    const timers = sim.ids.map((id) =>
      (['timer', 'alarm'] as const).map((kind) => vi.spyOn(sim.node(id).engine.platform, kind)),
    );
    await sim.run(600_000);
    // For each of its 30 keepalives, a page sets three timers, and the server sets one.
    const counts = timers.map((spies) => spies.flatMap(({ mock }) => mock.calls).length);
    expect(Math.max(...counts)).toBeLessThanOrEqual(5 * 30);
    expect([...statuses]).toEqual(['connected']);
    expect(bob.online).toEqual(['ada', 'bob', 'cat']);
  });

  it('M26: answers its first call as quickly as the next, and rests again', async () => {
    const { sim, ada, bob } = await restedRoom({ roundTripMs: 300 });
    const firstMs = await timeOf(sim, () => ada.add('one'));
    await sim.run(2000);
    expect(firstMs).toBeLessThanOrEqual(await timeOf(sim, () => ada.add('two')));
    await sim.run(18_000);
    expect(bob.value).toEqual(['ada: first', 'ada: one', 'ada: two']);
    await expectRest(sim, sim.ids);
  });

  it("M26a: runs an action's timer on time, and rests until then", async () => {
    const { sim, ada, bob } = await restedRoom();
    await drive(sim, ada.actions.addIn(100_000));
    await sim.run(20_000);
    await expectRest(sim, sim.ids);
    const remainingMs = await sim.runUntil(() => bob.value.length === 2);
    expect(Math.abs(remainingMs - 20_000)).toBeLessThan(200);
  });

  it('M26: admits a newcomer, whom everyone sees', async () => {
    const { sim, open, ada } = await restedRoom();
    const dan = open('dan');
    const isSeen = () => dan.online.length === 4 && ada.online.length === 4 && dan.isReady;
    expect(await sim.runUntil(isSeen)).toBeLessThan(1500);
  });

  it.each(SEEDS)('M26d: forks nothing in a deploy, and rests again (seed %i)', async (seed) => {
    const { sim, open, pages, statuses, ada } = await restedRoom({ seed, roundTripMs: 300 });
    for (const { node } of pages) sim.net.reconnect(SERVER_ID, node.id);
    sim.crash(SERVER_ID);
    await sim.run(3000);
    open(SERVER_ID);
    await ada.add('after');
    await sim.run(30_000);
    expect(statuses).not.toContain('provisional');
    await expectRest(sim, sim.ids);
  });

  it.each(SEEDS)('M26: rests with 30 pages, of which one is slow (seed %i)', async (seed) => {
    const morePages = Array.from({ length: 27 }, (_, index) => `page${index}`);
    const { sim, ada } = await restedRoom({ seed, morePages, roundTripMs: 300 });
    sim.net.bandwidth(4, { node: 'cat' });
    await ada.add('wake up');
    await sim.run(30_000);
    await expectRest(sim, morePages);
  });

  it('M26: rests although a sibling is frozen, and a rest is no silence to the other tab', async () => {
    const { sim, ada, statuses } = await restedRoom({ morePages: ['ada/2'] });
    sim.freeze('ada/2');
    await sim.run(150_000);
    await expectRest(sim, ['bob', 'cat']);
    sim.net.sever('ada', SERVER_ID);
    await ada.add('late');
    expect(statuses).not.toContain('provisional');
  });

  it('M26d: does not suspect a phone whose radio takes 2 s to wake up', async () => {
    const { sim, ada, statuses } = await restedRoom();
    const since = sim.now;
    sim.net.stall(SERVER_ID, 'cat');
    await ada.add('hello');
    await sim.run(2000);
    sim.net.unstall(SERVER_ID, 'cat');
    await sim.run(5000);
    expect(sim.ids.flatMap((id) => eventsOf(sim, id, 'membersuspect', since))).toEqual([]);
    expect([...statuses]).toEqual(['connected']);
  });
});

it('M26a: a call times out on time while the room rests around it', async () => {
  const { sim, open } = await restedRoom();
  // A page that is newer than its server holds its calls back, so no retry wakes it (D24).
  const dan = open('dan', { version: 1 });
  const call = dan.actions.add('early', { timeoutMs: 40_000 });
  await expect(drive(sim, call, 40_100)).rejects.toMatchObject({ code: 'timeout' });
});

describe.each(SEEDS)('a fault in a quiet room (seed %i)', (seed) => {
  it.each([
    ['a page', {}],
    ['a page that leads', { leader: 'ada' }],
    ['three tabs', { morePages: ['ada/2', 'ada/3'] }],
  ])('M26d: a call over the dead socket of %s takes under 7 s, without a fork', async (_, more) => {
    const { sim, ada, bob, statuses } = await restedRoom({ seed, roundTripMs: 300, ...more });
    for (const id of sim.ids) if (id.startsWith('ada')) sim.net.sever(id, SERVER_ID);
    expect(await timeOf(sim, () => ada.add('click'))).toBeLessThan(7000);
    await sim.run(30_000);
    expect(statuses).not.toContain('provisional');
    expect(bob.value).toEqual(['ada: first', 'ada: click']);
  });

  it("M26d: a page with a dead socket gets another's call within 30 s, without a fork", async () => {
    const { sim, ada, bob, statuses } = await restedRoom({ seed, roundTripMs: 300 });
    sim.net.sever('bob', SERVER_ID);
    await ada.add('news');
    expect(await sim.runUntil(() => bob.value.length === 2)).toBeLessThan(30_000);
    await sim.run(10_000);
    expect(statuses).not.toContain('provisional');
  });

  it('M26c: a silent outage is noticed in about 30 s, or 6 s after a call', async () => {
    const { sim, ada, bob } = await restedRoom({ seed });
    sim.net.partition([[SERVER_ID]]);
    const callMs = await timeOf(sim, () => ada.add('offline'));
    expect([ada.status, callMs < 6500]).toEqual(['provisional', true]);
    expect(callMs + (await sim.runUntil(() => bob.status === 'provisional'))).toBeLessThan(30_000);
    sim.net.heal();
    await sim.run(30_000);
    expect([bob.status, bob.value]).toEqual(['connected', ['ada: first', 'ada: offline']]);
    await expectRest(sim, sim.ids);
  });

  it('M26c: a vanished page leaves `online` within 6 s of a call', async () => {
    const { sim, ada, bob } = await restedRoom({ seed });
    sim.crash('cat');
    await ada.add('anyone there?');
    expect(await sim.runUntil(() => bob.online.length === 2)).toBeLessThan(6000);
  });

  it('W22b: a vanished page wakes its room once, although its socket stays open', async () => {
    const { sim, bob } = await restedRoom({ seed });
    sim.crash('cat');
    expect(await sim.runUntil(() => bob.online.length === 2)).toBeLessThan(30_000);
    // Wait until the vanished page has been evicted, which takes 20 s, and the room rests again.
    await sim.run(40_000);
    expect(await mostSent(sim, ['ada', 'bob'], 40_000)).toBeLessThanOrEqual(2);
  });

  it.each([15_000, 60_000, 600_000])('M26c: a page that slept %i ms catches up', async (ms) => {
    const { sim, ada, bob, statuses } = await restedRoom({ seed });
    sim.pause('bob');
    // A socket does not survive more than two minutes of sleep.
    if (ms > 120_000) sim.net.sever('bob', SERVER_ID);
    await ada.add('meanwhile');
    await sim.run(ms);
    sim.resume('bob');
    const isCurrent = () => bob.value.length === 2 && ada.online.length === 3;
    expect(await sim.runUntil(isCurrent)).toBeLessThan(1000);
    await sim.run(10_000);
    expect(statuses).not.toContain('provisional');
  });
});

it.each([9, 10, 11, 12, 13, 14, 15, 16, 17])(
  'M26c: both ends notice an outage that begins %i s after the last call, as the rest does',
  async (seconds) => {
    const { sim, ada, bob } = await usedRoom();
    await ada.add('last');
    await sim.run(1000 * seconds);
    sim.net.partition([['bob']]);
    const isNoticed = () => bob.status === 'provisional' && ada.online.length === 2;
    expect(await sim.runUntil(isNoticed)).toBeLessThan(32_000);
  },
);

it('M26d: a tab whose timers are throttled to a minute stays online, and forks nothing', async () => {
  const { sim, ada, bob, statuses } = await restedRoom();
  const since = sim.now;
  sim.hide('bob');
  sim.throttle('bob', 60_000);
  await sim.run(600_000);
  await ada.add('later');
  await sim.run(500);
  expect([bob.value.length, [...statuses]]).toEqual([2, ['connected']]);
  expect(eventsOf(sim, SERVER_ID, 'membersuspect', since)).toEqual([]);
});

describe('leadership in a quiet room', () => {
  it('M26a: a page that leads knows after a sleep that it may have been replaced', async () => {
    const { sim, ada } = await restedRoom({ leader: 'ada' });
    expect(ada.node.leadership.isSelf).toBe(true);
    sim.pause('ada');
    await sim.run(60_000);
    sim.resume('ada');
    expect(ada.node.leadership.isSelf).toBe(false);
  });

  it.each([{}, { leader: 'ada' }])(
    'M26b: a job starts with a valid term, in %o',
    async (options) => {
      const { sim, ada } = await restedRoom(options);
      const job = new AbortController();
      const checks: boolean[] = [];
      const work = async (term: Term) => {
        while (checks.push(term.isValid()) < 60) await term.sleep(1000);
        job.abort();
      };
      const lead = ada.node.leadership.lead(work, { signal: job.signal });
      await drive(sim, Promise.allSettled([lead]), 62_000);
      expect(checks).toEqual(Array(60).fill(true));
      await sim.run(30_000);
      await expectRest(sim, sim.ids);
    },
  );

  it('M26b: a job fails over as quickly as in a room that is in use', async () => {
    const { sim, bob } = await restedRoom({ leader: 'ada' });
    await termOf(sim, 'ada');
    const work = vi.fn((term: Term) => term.sleep(3_600_000));
    void bob.node.leadership.lead(work);
    await sim.run(60_000);
    sim.pause('ada');
    expect(await sim.runUntil(() => work.mock.calls.length > 0)).toBeLessThan(6500);
  });

  it('M26a: a job restarts after each of several fence rejections', async () => {
    const { sim, ada } = await restedRoom();
    const work = vi.fn((term: Term) => term.sleep(3_600_000));
    void ada.node.leadership.lead(work);
    for (let runs = 1; runs <= 5; runs++) {
      await sim.runUntil(() => work.mock.calls.length === runs, { withinMs: 300_000 });
      ada.node.engine.fenced(ada.node.leadership.epoch + 1);
    }
    expect(work).toHaveBeenCalledTimes(5);
  });

  it('M26b: a page that serves keeps its term valid, while the others rest', async () => {
    const { sim, ada, bob } = await restedRoom({ leader: 'ada' });
    const factory = (term: Term) => ({ isValid: () => term.isValid() });
    service(ada.node, 'check', factory);
    const check = service(bob.node, 'check', factory);
    await sim.run(30_000);
    await expectRest(sim, ['bob', 'cat']);
    expect(await drive(sim, check.isValid(), 500)).toBe(true);
  });
});

it.each([
  ['direct links', { canMeet: true }],
  ['signaling, but no direct link', { hasSignaling: true }],
])('M26b: pages with %s keep their heartbeats, and so does their server', async (_, options) => {
  const { sim, open, server, bob } = await usedRoom(options);
  // With this many members and a page as the leader, followers send beats (M13c).
  for (const id of ['dan', 'eve', 'fay', 'gus']) open(id);
  await drive(sim, server.node.leadership.transfer('ada'));
  for (const id of ['cat', 'dan', 'eve', 'fay', 'gus']) {
    await sim.run(60_300);
    sim.pause(id);
    expect(await sim.runUntil(() => !bob.online.includes(id))).toBeLessThan(3600);
    sim.resume(id);
  }
});
