import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import type { SimPlatform } from '../../../core/src/testing/simulator/sim-platform.ts';
import { drive, listOn } from './room.ts';
import { leaderOf, MiB, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

/** Opens pages such as `a1` and `a2`, two tabs of device `a`. The first one hosts. */
async function roomOf(layout: string, options: Partial<SimulateOptions> = {}) {
  const sim = simulate({ seed: 1, nodes: 0, latencyMs: [10, 60], ...options });
  for (const page of layout.split(' ')) {
    sim.add(page, { device: page.charAt(0) });
    await drive(sim, listOn(sim, page).ready());
  }
  // Signaling lists everybody, so the election is at its most patient (M17a).
  for (const page of sim.ids) sim.hint(page, 'present');
  await drive(sim, listOn(sim, 'a1').actions.add('before'));
  await sim.run(4000);
  return sim;
}

/** How long it takes until each of the pages has added its name. */
async function msToCommit(sim: Simulation, pages: readonly string[]): Promise<number> {
  const startedAt = sim.now;
  await drive(sim, Promise.all(pages.map((page) => listOn(sim, page).actions.add(page))));
  return sim.now - startedAt;
}

const coordinatorsOf = (sim: Simulation, pages: readonly string[]) =>
  new Set(pages.map((page) => sim.node(page).inspect().replicas?.[0]?.coordinator));

/** Expects one host within 4 s, and one state that has the calls of `authors`. */
async function expectToReunite(sim: Simulation, authors: readonly string[]): Promise<void> {
  await sim.run(4000);
  expect([...coordinatorsOf(sim, sim.ids)]).toEqual([leaderOf(sim, 'a1')]);
  const { value } = listOn(sim, 'a1');
  expect([...value].sort()).toEqual(['before', ...authors].sort());
  for (const page of sim.ids)
    expect(listOn(sim, page), page).toMatchObject({ value, status: 'connected' });
}

/** Expects that only one of two pages gets an item that both claim now. */
async function expectOneWinner(sim: Simulation, pages: string[], meanwhile: () => Promise<void>) {
  const claims = Promise.allSettled(pages.map((page) => listOn(sim, page).actions.claim('seat')));
  await meanwhile();
  const outcomes = await drive(sim, claims);
  expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
}

const CROWD = range(12).map((at) => `${String.fromCharCode(97 + at)}1`);

describe('a device with a copy carries on within 7 s', () => {
  it.each([
    ['a guest of two', 'a1 b1', ['b1']],
    ['a guest of three', 'a1 b1 c1', ['b1']],
    ['the host of three', 'a1 b1 c1', ['a1']],
    ['two guests of five', 'a1 b1 c1 d1 e1', ['d1', 'e1']],
    ['the host and a guest of five', 'a1 b1 c1 d1 e1', ['a1', 'e1']],
    ['two tabs of a guest', 'a1 b1 c1 c2', ['c1', 'c2']],
    ['a guest of a crowd', CROWD.join(' '), ['f1']],
  ])('R11, R17a: as %s, cut off from the rest', async (_, layout, pages) => {
    const sim = await roomOf(layout);
    sim.net.partition([pages]);
    const waitedMs = await msToCommit(sim, pages);
    expect(waitedMs).toBeGreaterThan(5000);
    expect(waitedMs).toBeLessThan(7000);
    expect(coordinatorsOf(sim, pages).size).toBe(1);
    for (const page of pages) expect(listOn(sim, page).status).toBe('provisional');
    sim.net.heal();
    await expectToReunite(sim, pages);
  });

  it.each(['a1 b1', 'a1 a2', 'a1 a2 b1', 'a1 b1 b2'])(
    'R11, R17a: when the host of %s hangs',
    async (layout) => {
      const sim = await roomOf(layout);
      const others = sim.ids.slice(1);
      sim.pause('a1');
      expect(await msToCommit(sim, others)).toBeLessThan(7000);
      await sim.run(1000);
      sim.resume('a1');
      await expectToReunite(sim, others);
    },
  );

  it.each(['a1', 'b1'])('R11: as %s, on a network too slow for a suspicion', async (page) => {
    const sim = await roomOf('a1 b1 c1', { latencyMs: [300, 300] });
    sim.net.partition([[page]]);
    expect(await msToCommit(sim, [page])).toBeLessThan(7000);
  });

  it('R11: as a host that wakes without a network', async () => {
    const sim = await roomOf('a1 b1 c1');
    sim.pause('a1');
    await sim.run(60_000);
    sim.net.partition([['a1']]);
    sim.resume('a1');
    expect(await msToCommit(sim, ['a1'])).toBeLessThan(7000);
  });

  it('R17a: leaves the election alone, and keeps working through it', async () => {
    const sim = await roomOf('a1 b1 c1');
    sim.net.partition([['c1']]);
    await msToCommit(sim, ['c1']);
    expect(leaderOf(sim, 'c1')).toBe('a1');
    for (const _ of range(60)) {
      expect(await msToCommit(sim, ['c1'])).toBeLessThan(100);
      await sim.run(400);
    }
    expect(leaderOf(sim, 'c1')).toBe('c1');
  });
});

describe('a frozen tab that still answers pings', () => {
  function freeze(sim: Simulation, page: string): Wiretap {
    sim.hide(page);
    sim.node(page).leadership.setCandidacy(false);
    const wire = new Wiretap(sim);
    wire.drop = ({ from }) => from === page;
    return wire;
  }

  it('R11c: does not delay the successor of a sibling that hangs', async () => {
    const sim = await roomOf('a1 a2 a3 b1');
    freeze(sim, 'a3');
    sim.pause('a1');
    expect(await msToCommit(sim, ['a2', 'b1'])).toBeLessThan(7000);
  });

  it('R11c: does not block a host that needs its vote, and catches up afterward', async () => {
    const sim = await roomOf('a1 a2 b1');
    const wire = freeze(sim, 'a2');
    expect(await msToCommit(sim, ['a1', 'b1'])).toBeLessThan(4000);
    wire.drop = null;
    await expectToReunite(sim, ['a1', 'b1']);
  });
});

describe('a device does not fork early', () => {
  it.each([
    ['a1 b1', 'a1'],
    ['a1 b1 c1', 'a1'],
    ['a1 b1 c1', 'b1'],
  ])('R11: when %s lose %s for 3 s, again and again', async (layout, page) => {
    const sim = await roomOf(layout);
    for (const round of range(5)) {
      sim.net.partition([[page]]);
      await expectOneWinner(sim, ['a1', 'b1'], async () => {
        await sim.run(3000);
        sim.net.heal();
      });
      await drive(sim, listOn(sim, 'a1').actions.remove('seat'));
      await sim.run(2000 + 200 * round);
    }
  });

  it('R11: when it wakes after a minute, and takes 3 s to reconnect', async () => {
    const sim = await roomOf('a1 b1 c1');
    sim.pause('b1');
    sim.net.partition([['b1']]);
    await sim.run(60_000);
    sim.resume('b1');
    await expectOneWinner(sim, ['a1', 'b1'], async () => {
      await sim.run(3000);
      sim.net.heal();
    });
  });

  it('R11: when it changes networks after 3 s, and takes 5 s to open its links again', async () => {
    const sim = await roomOf('a1 b1 c1');
    sim.net.partition([['b1']]);
    await expectOneWinner(sim, ['a1', 'b1'], async () => {
      await sim.run(3000);
      (sim.node('b1').engine.platform as SimPlatform).lifecycle('online');
      await sim.run(5000);
      sim.net.heal();
    });
  });

  it('R11: when it pauses right after opening the room', async () => {
    const sim = await roomOf('a1 b1 c1');
    sim.net.partition([['b1']]);
    listOn(sim, sim.restart('b1').id);
    await sim.run(200);
    sim.pause('b1');
    await sim.run(60_000);
    sim.resume('b1');
    await expectOneWinner(sim, ['a1', 'b1'], async () => {
      await sim.run(2000);
      sim.net.heal();
    });
  });

  it('R11: during a slow download', async () => {
    const sim = await roomOf('a1 b1');
    sim.net.bandwidth(200);
    const startedAt = sim.now;
    const statuses = new Set<string>();
    const guest = listOn(sim, 'b1');
    guest.subscribe(() => statuses.add(guest.status));
    void listOn(sim, 'a1').actions.add('x'.repeat(MiB / 2));
    await sim.runUntil(() => guest.value.length === 2);
    expect(sim.now - startedAt).toBeGreaterThan(15_000);
    expect([...statuses]).toEqual(['connected']);
  });

  it('R11: when heartbeats are rare', async () => {
    const detection = { heartbeatIntervalMs: 5000, minLeaderSuspicionMs: 5000 };
    const sim = await roomOf('a1 b1 c1', { detection });
    for (const round of range(8)) {
      sim.net.partition([['b1']]);
      await sim.run(3000);
      expect(listOn(sim, 'b1').status).not.toBe('provisional');
      sim.net.heal();
      await sim.run(10_000 + 300 * round);
    }
  });
});

it('R11b: a device without a copy keeps waiting', async () => {
  const sim = await roomOf('a1 b1 c1');
  sim.add('d1');
  await sim.run(4000);
  sim.net.partition([['d1']]);
  const newcomer = listOn(sim, 'd1');
  await sim.run(15_000);
  expect(newcomer.isReady).toBe(false);
  sim.net.heal();
  await expectToReunite(sim, []);
});

it('R7a: a call that two hosts have hung on does not go to a substitute', async () => {
  const sim = await roomOf('a1 b1 c1 d1 e1');
  const list = listOn(sim, 'e1');
  for (const page of ['a1', 'b1', 'c1']) sim.pause(page);
  const outcome = list.actions.add('loop').catch(({ code }) => code);
  await sim.runUntil(() => list.status === 'provisional');
  sim.pause('d1');
  expect(await drive(sim, outcome)).toBe('interrupted');
});
