import { highestId, quorum } from '@doyen/core';
import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { halved } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { enableRedelivery } from './redelivery.ts';
import { drive, listOn } from './room.ts';
import { healTo, leaderOf, MiB, range, watchRollbacks } from './story.ts';

const SEEDS = halved([1, 2]);

// `joinRoom()` uses `combine()`, whose delivery probes are one more thing that a deaf member keeps
// sending.
beforeAll(() => enableRedelivery());

/** The page `laptop.2` is the second tab, or the second load, on the device `laptop`. */
const deviceOf = (page: string) => page.split('.')[0] as string;

function open(sim: Simulation, page: string): Promise<unknown> {
  sim.add(page, { device: deviceOf(page) });
  const ready = listOn(sim, page).ready();
  // A page may close before it is ready.
  ready.catch(() => undefined);
  return ready;
}

/** The first page leads. */
async function roomOf(seed: number, pages: string[], options: Partial<SimulateOptions> = {}) {
  const sim = simulate({ seed, nodes: 0, latencyMs: [10, 60], ...options });
  const [host = '', ...guests] = pages;
  const isHostReady = open(sim, host);
  await sim.run(500);
  await drive(sim, Promise.all([isHostReady, ...guests.map((page) => open(sim, page))]));
  await sim.run(4000);
  // Signaling lists everybody, which makes a lone follower more patient (M17a).
  for (const page of pages) sim.hint(page, 'present');
  await drive(sim, listOn(sim, host).actions.add('before'));
  await sim.run(1000 + 137 * seed);
  return sim;
}

const people = (count: number) => range(count).map((at) => `p${at}`);
const LAPTOP = ['laptop.1', 'laptop.2', 'laptop.3'];

/** How long it takes until each of the pages has committed an action. */
async function msToCommit(sim: Simulation, pages: readonly string[]): Promise<number> {
  const startedAt = sim.now;
  const commit = async (page: string) => {
    await listOn(sim, page).ready();
    await listOn(sim, page).actions.add(page);
  };
  await drive(sim, Promise.all(pages.map(commit)));
  return sim.now - startedAt;
}

/** Returns the other pages. */
function deafen(sim: Simulation, deaf: readonly string[]): string[] {
  const others = sim.running.filter((page) => !deaf.includes(page));
  for (const from of others) for (const to of deaf) sim.net.cut(from, to, { oneWay: true });
  return others;
}

const eventsSince = (sim: Simulation, at: number, type: string, pages = sim.running) =>
  pages.flatMap((page) =>
    sim.node(page).events.filter((event) => event.at >= at && event.type === type),
  );

async function expectToHeal(sim: Simulation, witness: string): Promise<void> {
  await healTo(sim, listOn(sim, witness).value);
  expect(new Set(sim.running.map((page) => leaderOf(sim, page))).size).toBe(1);
  expect(await msToCommit(sim, sim.running)).toBeLessThan(1000);
}

describe('a member that sends but cannot receive', () => {
  const seed = 1;
  const voters = people(3);
  it.each([
    ['two members', people(2), {}],
    ['three members', people(3), {}],
    ['five members', people(5), {}],
    ['more members than the leader monitors', people(14), {}],
    ['highestId()', people(3), { election: highestId }],
    ['quorum()', people(4), { election: () => quorum({ voters }) }],
  ])('M20: loses leadership within 20 s with %s', async (_, pages, options) => {
    const sim = await roomOf(seed, pages, options);
    const deaf = leaderOf(sim, 'p0');
    const others = deafen(sim, [deaf]);
    const committedMs = await msToCommit(sim, others);
    const isReplaced = (page: string) => others.includes(leaderOf(sim, page));
    expect(committedMs + (await sim.runUntil(() => others.every(isReplaced)))).toBeLessThan(18_000);

    const replacedAt = sim.now + 1;
    await sim.run(40_000);
    expect(eventsSince(sim, replacedAt, 'change', others)).toEqual([]);
    for (const page of others) expect(sim.node(page).members).toHaveLength(others.length);
    await expectToHeal(sim, others[0] as string);
  });

  it('M16: loses leadership within 20 s if the only witness has no link to it', async () => {
    const sim = await roomOf(seed, people(2));
    void open(sim, 'p2');
    sim.net.cut('p0', 'p2');
    await sim.run(10_000);
    expect(await msToCommit(sim, deafen(sim, ['p0']))).toBeLessThan(18_000);
  });

  // WebRTC stops sending when nothing is acknowledged, so the leader looks paused.
  it('M17a: loses leadership within 20 s even if it cannot report that', async () => {
    const sim = await roomOf(seed, people(2));
    sim.net.partition([['p0']]);
    const elapsedMs = await sim.runUntil(() => leaderOf(sim, 'p1') === 'p1');
    expect(elapsedMs).toBeGreaterThan(10_000);
    expect(elapsedMs).toBeLessThan(15_000);
    await expectToHeal(sim, 'p1');
  });

  it.each([1, 2])(
    'M20: loses leadership as a laptop with three tabs and %i guests',
    async (count) => {
      const sim = await roomOf(seed, [...LAPTOP, ...people(count)]);
      expect(await msToCommit(sim, deafen(sim, LAPTOP))).toBeLessThan(18_000);
      await expectToHeal(sim, 'p0');
    },
  );

  it.each([2, 3, 5])('M20a: cannot block or disturb the leader of %i members', async (count) => {
    const sim = await roomOf(seed, people(count));
    const deafAt = sim.now;
    const others = deafen(sim, ['p1']);
    expect(await msToCommit(sim, others)).toBeLessThan(count === 2 ? 14_000 : 1000);
    // Each of its terms has a higher epoch than the room's.
    for (const _ of range(4)) {
      await sim.run(15_000);
      void sim
        .node('p1')
        .leadership.resign()
        .catch(() => undefined);
    }
    expect(eventsSince(sim, deafAt, 'change', others)).toEqual([]);
    await expectToHeal(sim, 'p0');
  });
});

describe.each([2, 3])('M20b: a slow link in a room of %i', (count) => {
  it.each([
    { from: 'p0', to: 'p1', kbps: 400 },
    { from: 'p1', to: 'p0', kbps: 400 },
    { from: 'p0', to: 'p1', kbps: 150 },
    { from: 'p1', to: 'p0', kbps: 150 },
  ])(
    'M14c: evicts nobody while $from sends megabytes at $kbps kbit/s',
    async ({ from, to, kbps }) => {
      const sim = await roomOf(1, people(count));
      sim.net.bandwidth(kbps);
      const sentAt = sim.now;
      let receivedCount = 0;
      sim
        .node(to)
        .channel('files')
        .addEventListener('message', () => receivedCount++);
      for (const _ of range(3)) sim.node(from).channel('files').send(to, new Uint8Array(MiB));
      await sim.runUntil(() => receivedCount === 3, { withinMs: 200_000 });
      expect(sim.now - sentAt).toBeGreaterThan(60_000);
      expect(sim.stats(from).bytesSent).toBeLessThan(3.2 * MiB);
      expect(eventsSince(sim, sentAt, 'memberleave')).toEqual([]);
      expect(eventsSince(sim, sentAt, 'change')).toEqual([]);
    },
  );

  it('evicts nobody whose replies are 30 s late', async () => {
    const sim = await roomOf(1, people(count));
    const slowAt = sim.now;
    for (const step of range(120)) {
      sim.net.latency([125 * step, 125 * step]);
      await sim.run(500);
    }
    await sim.run(60_000);
    expect(eventsSince(sim, slowAt, 'memberleave')).toEqual([]);
    expect(eventsSince(sim, slowAt, 'change')).toEqual([]);
  });
});

/**
 * A killed page says nothing, but its signaling socket closes and its liveness lock is released.
 */
function kill(sim: Simulation, page: string): void {
  sim.crash(page);
  sim.hint(page, 'away');
}

describe.each(SEEDS)('a room whose losses signaling notices (seed %i)', (seed) => {
  describe.each([1, 2, 4])('with %i guests', (count) => {
    const guests = people(count);

    it('M17: survives a leading laptop with three tabs', async () => {
      const sim = await roomOf(seed, [...LAPTOP, ...guests]);
      for (const tab of LAPTOP) kill(sim, tab);
      expect(await msToCommit(sim, guests)).toBeLessThan(2000);
    });

    it('M17: survives it when signaling notices the tabs late, one by one', async () => {
      const sim = await roomOf(seed, [...LAPTOP, ...guests]);
      sim.net.partition([LAPTOP]);
      for (const tab of LAPTOP) {
        await sim.run(2000);
        sim.hint(tab, 'away');
      }
      expect(await msToCommit(sim, guests)).toBeLessThan(2000);
    });

    it('M17d: survives it when signaling notices before the links fail', async () => {
      const sim = await roomOf(seed, [...LAPTOP, ...guests]);
      for (const tab of LAPTOP) sim.hint(tab, 'away');
      await sim.run(3000);
      for (const tab of LAPTOP) sim.crash(tab);
      expect(await msToCommit(sim, guests)).toBeLessThan(5000);
    });

    it('M17c: survives it when the links fail before signaling notices', async () => {
      const sim = await roomOf(seed, [...LAPTOP, ...guests]);
      for (const tab of LAPTOP) sim.pause(tab);
      for (const tab of LAPTOP) for (const guest of guests) sim.net.reconnect(guest, tab);
      await sim.run(500);
      for (const tab of LAPTOP) kill(sim, tab);
      expect(await msToCommit(sim, guests)).toBeLessThan(2000);
    });

    it('M21: survives it when the guests are linked to only one of the tabs', async () => {
      const sim = await roomOf(seed, ['laptop.1', ...guests]);
      for (const tab of LAPTOP.slice(1)) {
        void open(sim, tab);
        for (const guest of guests) sim.net.cut(tab, guest);
      }
      await sim.run(5000);
      for (const tab of LAPTOP) kill(sim, tab);
      expect(await msToCommit(sim, guests)).toBeLessThan(6000);
    });
  });

  it.each([
    ['host', 'p0', 'p1'],
    ['guest', 'p1', 'p0'],
  ])('R11a: of two devices commits within 2 s of the crash of its %s', async (_, lost, other) => {
    const sim = await roomOf(seed, people(2));
    kill(sim, lost);
    expect(await msToCommit(sim, [other])).toBeLessThan(2000);
  });

  describe.each([2, 3])('of %i devices', (count) => {
    const reloaders = { 'the host': ['p0'], 'a guest': ['p1'], everybody: people(count) };
    const cases = Object.entries(reloaders).flatMap(([who, devices]) =>
      [150, 400, 900].map((gapMs) => ({ who, devices, gapMs })),
    );

    it.each(cases)('M21a: survives reloads of $who every $gapMs ms', async ({ devices, gapMs }) => {
      const sim = await roomOf(seed, people(count));
      for (const load of range(5)) {
        for (const device of devices) {
          kill(sim, load === 0 ? device : `${device}.${load}`);
          void open(sim, `${device}.${load + 1}`);
          await sim.run(gapMs);
        }
      }
      expect(await msToCommit(sim, sim.running)).toBeLessThan(7000);
      await sim.run(3000);
      for (const page of sim.running) expect(listOn(sim, page).value).toContain('before');
    });
  });

  it.each([2, 3, 5])('M17: replaces the crashed leader of %i within 1.2 s', async (count) => {
    const sim = await roomOf(seed, people(count));
    kill(sim, 'p0');
    const isReplaced = (page: string) => sim.running.includes(leaderOf(sim, page));
    expect(await sim.runUntil(() => sim.running.every(isReplaced))).toBeLessThan(1200);
  });

  it.each([2, 3])('M17: changes nothing when %i members only lose their sockets', async (count) => {
    const sim = await roomOf(seed, people(count));
    const rollbacks = watchRollbacks(sim);
    const lostAt = sim.now;
    const outage = () => sim.net.partition([['p0']]);
    const latencySpike = () => sim.net.latency([300, 400]);
    // Whatever broke the sockets may also disturb the links, at the same time or later.
    for (const round of range(12)) {
      await sim.run(2000);
      if (round % 3 === 0) for (const page of sim.running) sim.hint(page, 'away');
      (round % 2 === 0 ? outage : latencySpike)();
      await sim.run(600);
      sim.net.heal();
      sim.net.latency([10, 60]);
      await msToCommit(sim, sim.running);
    }
    expect(eventsSince(sim, lostAt, 'change')).toEqual([]);
    expect(rollbacks).toEqual({});
  });

  it.each([2, 3])('M17d: stops holding a lost socket against the leader of %i', async (count) => {
    const sim = await roomOf(seed, people(count));
    const lostAt = sim.now;
    for (const page of sim.running) sim.hint(page, 'away');
    for (const page of ['p0', 'p1']) {
      await sim.run(8000);
      sim.net.partition([[page]]);
      await sim.run(3000);
      sim.net.heal();
    }
    await sim.run(3000);
    expect(eventsSince(sim, lostAt, 'change')).toEqual([]);
  });
});

it.each([2, 3])(
  'M10: losing a laptop with three tabs does not isolate %i guests',
  async (count) => {
    const sim = await roomOf(1, [...LAPTOP, ...people(count)]);
    for (const tab of LAPTOP) sim.crash(tab);
    expect(await msToCommit(sim, sim.running)).toBeLessThan(7000);
  },
);
