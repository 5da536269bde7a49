// A class opens one link together. The budgets are about twice what a typical seed needs.
import { describe, expect, it } from 'vitest';
import { Crowd, type CrowdOptions } from '../../../../test-support/crowd/crowd.ts';
import { SCHEDULES, seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { replicated } from '../../src/replicated/index.ts';

type Cost = Awaited<ReturnType<Crowd<unknown>['run']>>;

function expectWithin(cost: Cost, budget: Cost): void {
  for (const name of ['terms', 'messages', 'ms'] as const)
    expect(cost[name], name).toBeLessThanOrEqual(budget[name]);
}

/** Everyone buys a seat on arrival. */
function cinema(options: CrowdOptions) {
  const seats: number[] = [];
  const problems: unknown[] = [];
  const crowd = new Crowd(options, (node) => {
    const room = replicated(node, 'room', [] as number[], {
      actions: { buy: (draft, seat: number) => void draft.push(seat) },
    });
    room.addEventListener('rollback', ({ calls }) => {
      problems.push(...calls.filter(({ fate }) => fate === 'rejected'));
    });
    const buy = () => {
      const seat = seats.push(seats.length) - 1;
      room.actions.buy(seat).catch((error) => problems.push(error));
    };
    buy();
    return { room, buy };
  });

  /**
   * Runs until all calls have resolved, and checks that there is one room with every seat in it.
   */
  async function serve(total = seats.length, restMs?: number): Promise<Cost> {
    const isServed = () =>
      seats.length === total && crowd.awake.every(({ app }) => app.room.pending === 0);
    const cost = await crowd.run(isServed, restMs);
    expect([crowd.leaders.length, problems]).toEqual([1, []]);
    for (const { app } of crowd.awake)
      expect(app.room.value.toSorted((a, b) => a - b)).toEqual(seats);
    return cost;
  }

  return {
    crowd,
    serve,
    arrive(count: number, overMs?: number) {
      crowd.arrive(count, overMs);
      return serve(seats.length + count);
    },
    act(restMs?: number) {
      for (const { app } of crowd.awake) app.buy();
      return serve(seats.length, restMs);
    },
    reload() {
      for (const { page } of crowd.awake) {
        const ms = 1000 * crowd.random();
        page.timer(() => page.notify('pagehide'), ms);
        crowd.after(ms + 500, () => crowd.open(page.phone));
      }
      return serve(seats.length + crowd.awake.length);
    },
  };
}

// Each seed takes about 20 s, so the nightly run takes every fourth.
const SEEDS = seeds(1).filter((_, index) => index % 4 === 0);

describe.each(SEEDS)('a crowd (seed %i)', { timeout: 300_000 }, (seed) => {
  it('M23, R37: 30 phones join at once, act, lose their host, lock, unlock and reload', async () => {
    const { crowd, arrive, act, reload } = cinema({ seed });
    await arrive(1);
    expectWithin(await arrive(29), { ms: 5000, messages: 30_000, terms: 0 });
    for (const { app } of crowd.awake) expect(app.room.online).toHaveLength(30);
    expectWithin(await act(500), { ms: 1000, messages: 3000, terms: 0 });

    for (const { page } of crowd.leaders) crowd.network.disconnect(page);
    expectWithin(await act(), { ms: 3000, messages: 12_000, terms: 1 });

    const locked = crowd.awake.filter((each) => !crowd.leaders.includes(each)).slice(0, 14);
    for (const { page } of locked) page.lock();
    await crowd.run(() => crowd.awake.length === 15, 0);
    expectWithin(await act(20_000), { ms: 1000, messages: 40_000, terms: 0 });
    for (const { page } of locked) page.unlock();
    expectWithin(await act(), { ms: 4000, messages: 30_000, terms: 0 });

    // Each host that closes hands over to a page that is about to close too.
    expectWithin(await reload(), { ms: 7000, messages: 30_000, terms: 10 });
  });

  it('M23: 30 phones that are twice as slow join together with their host', async () => {
    const { arrive } = cinema({ seed, maxSlowness: 8 });
    expectWithin(await arrive(30), { ms: 15_000, messages: 40_000, terms: 1 });
  });

  it('M23a, R37: 30 phones join although a third cannot reach each other', async () => {
    const { crowd, arrive } = cinema({ seed, hasStrictNats: true });
    await arrive(1);
    expectWithin(await arrive(29), { ms: 5000, messages: 30_000, terms: 0 });
    const { ms } = await crowd.run(
      () => crowd.awake.every(({ app }) => app.room.online.length === 30),
      0,
    );
    expect(ms).toBeLessThan(5000);
  });

  it('M23c, M23d: 16 phones join on Wi-Fi that carries only twice their idle traffic', async () => {
    const { crowd, arrive, act } = cinema({ seed });
    await arrive(1);
    crowd.network.capacity = 600;
    expectWithin(await arrive(15), { ms: 20_000, messages: 14_000, terms: 0 });
    // Someone starts a download, and for three seconds it carries far less.
    crowd.network.capacity = 100;
    crowd.after(3000, () => (crowd.network.capacity = 600));
    expectWithin(await act(), { ms: 15_000, messages: 7000, terms: 0 });
  });

  it.each(SCHEDULES > 1 ? [30, 64] : [30])('M23: %i phones join, three a second', async (size) => {
    const { arrive } = cinema({ seed });
    const overMs = (1000 * size) / 3;
    await arrive(1);
    const budget = { ms: overMs + 150 * size, messages: 40 * size ** 2, terms: 0 };
    expectWithin(await arrive(size - 1, overMs), budget);
  });

  it('M23: 30 phones with only a job start it once', async () => {
    let runs = 0;
    const crowd = new Crowd({ seed }, ({ leadership }) => void leadership.lead(() => void runs++));
    crowd.arrive(30);
    const isFormed = () =>
      crowd.awake.filter(({ node }) => node.members.length === 30).length === 30;
    expectWithin(await crowd.run(isFormed), { ms: 5000, messages: 15_000, terms: 1 });
    expect(runs).toBe(1);
  });
});

it.each([
  { size: 6, capacity: 200 },
  { size: 9, capacity: 400 },
])(
  'M23c: $size phones join within 6 s at $capacity messages a second',
  async ({ size, capacity }) => {
    const { crowd, arrive } = cinema({});
    await arrive(1);
    crowd.network.capacity = capacity;
    expectWithin(await arrive(size - 1), { ms: 6000, messages: 8 * capacity, terms: 0 });
  },
);

it('E9a: a guest whose links take 7 s to open does not become a second host', async () => {
  const { crowd, arrive, serve } = cinema({});
  await arrive(3);
  crowd.open({ rttMs: 1400 });
  expect((await serve()).terms).toBe(0);
});

it('E9a: a guest that cannot reach the host leads after 10 s', async () => {
  const { crowd, serve } = cinema({});
  crowd.open({ hasStrictNat: true });
  await serve();
  const { node } = crowd.open({ hasStrictNat: true });
  const { ms } = await crowd.run(() => node.leadership.isSelf, 0);
  expect(Math.round(ms / 1000)).toBe(10);
});

it('E9a: a guest whose phone locks while it is connecting does not lead when it wakes', async () => {
  const { crowd, arrive, serve } = cinema({});
  await arrive(3);
  const { page } = crowd.open({ rttMs: 200 });
  page.lock();
  await crowd.run(() => page.condition === 'suspended', 12_000);
  page.unlock();
  expect((await serve()).terms).toBe(0);
});

it('M23c: guests with only one other link do not take a silent host for congestion', async () => {
  const { crowd, serve } = cinema({});
  for (let index = 0; index < 14; index++) {
    crowd.open({ hasStrictNat: index !== 0 && index !== 12 });
    await serve(undefined, 1000);
  }
  await serve(undefined, 10_000);
  const host = crowd.leaders[0]?.node.id;
  for (const { page } of crowd.leaders) page.lock();
  const isSuspected = () =>
    crowd.awake.every(({ node }) =>
      node.members.some(({ id, status }) => id === host && status === 'suspect'),
    );
  expect((await crowd.run(isSuspected, 0)).ms).toBeLessThan(4000);
});
