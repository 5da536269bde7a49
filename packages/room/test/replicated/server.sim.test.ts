import { SERVER_ID } from '@doyen/core/internal';
import { simulate } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { headerOf, type Snapshot } from '../../src/replicated/protocol/snapshot.ts';
import { drive } from './room.ts';
import { codesOf, leaderOf, outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

type Seats = Record<string, string>;

/** A room of seats, in which each id is a device with a disk. Messages take 50 ms. */
function cinema({ hasSignaling = false } = {}) {
  const sim = simulate({ seed: 1, nodes: 0 });
  sim.net.latency([50, 50]);
  const disks: Record<string, MemoryJournals> = {};
  const diskMs: Record<string, number> = {};
  const connect = () => {
    sim.net.heal();
    const unlinked = sim.ids.filter((id) => id !== SERVER_ID && !hasSignaling);
    for (const a of unlinked) for (const b of unlinked) if (a < b) sim.net.cut(a, b);
  };
  /** Opens or reloads a page, or deploys the server. */
  const open = (id: string, { version = 0, hasServer = true, device = id } = {}) => {
    if (sim.ids.includes(id)) sim.restart(id);
    else {
      sim.add(id, { device });
      connect();
    }
    const node = sim.node(id);
    const disk = disks[device] ?? new MemoryJournals();
    disks[device] = disk;
    const delay = () =>
      new Promise<void>((end) => node.engine.platform.timer(end, diskMs[id] ?? 1));
    const journal = (key: string) => disk.open(key, (_, operation) => delay().then(operation));
    Object.defineProperty(node.engine, 'topology', { value: { ...node.engine.topology, journal } });
    const state = replicated(node, 'list', {} as Seats, {
      version,
      migrate: (seats: Seats) => ({ ...seats, migratedBy: id }),
      actions: {
        buy(seats, seat: string, call: ActionContext) {
          if (seats[seat]) throw new Error('Taken');
          seats[seat] = call.from.user;
        },
        note(seats, text: string) {
          seats[text.trim()] = 'noted';
        },
        count(seats) {
          seats['count'] = String(Number(seats['count'] ?? 0) + 1);
        },
        host: () => id,
      },
    });
    if (id !== SERVER_ID) state.openAsRoom({ isPublic: true, hasServer, hasSignaling });
    const undone: unknown[] = [];
    state.addEventListener('rollback', ({ calls, isTruncated }) =>
      undone.push(...calls.map(({ input }) => input), ...(isTruncated ? ['truncated'] : [])),
    );
    const buy = (...seats: string[]) =>
      drive(sim, Promise.all(seats.map((seat) => state.actions.buy(seat))));
    return Object.assign(state, { undone, buy, host: () => drive(sim, state.actions.host()) });
  };
  return { sim, open, connect, diskMs };
}

/** A cinema with its server and three visitors, in which Ann has bought one seat. */
async function busyCinema(options: { hasSignaling?: boolean } = {}) {
  const world = cinema(options);
  const { sim, open } = world;
  const server = open(SERVER_ID);
  await sim.run(1000);
  const [ann, bob, cat] = [open('ann'), open('bob'), open('cat')];
  await ann.buy('old');
  await sim.run(3000);
  return { ...world, server, ann, bob, cat };
}

describe.each([{ hasSignaling: false }, { hasSignaling: true }])('%o', (options) => {
  it('D20: a confirmed seat stays sold, and other offline work merges', async () => {
    const { sim, open, connect, ann, bob } = await busyCinema(options);
    sim.net.partition([['bob']]);
    await ann.buy('A1');
    await bob.buy('A1', 'A2', 'A3');
    expect([ann.status, bob.status]).toEqual(['connected', 'provisional']);
    connect();
    await sim.run(10_000);
    const seats = { old: 'ann', A1: 'ann', A2: 'bob', A3: 'bob' };
    expect([ann.value, ann.undone, bob.undone]).toEqual([seats, [], ['A1']]);
    sim.net.partition([['bob']]);
    const reloaded = open('bob');
    await sim.run(100);
    expect(reloaded.value).toEqual(seats);
  });

  it('D21: the server runs an action in one round trip, under any leader', async () => {
    const { sim, bob } = await busyCinema(options);
    await drive(sim, sim.node(SERVER_ID).leadership.transfer('ann'));
    await sim.run(1000);
    expect(leaderOf(sim, 'bob')).toBe('ann');
    sim.crash('ann');
    sim.crash('cat');
    for (const _ of range(60)) {
      const start = sim.now;
      expect([await bob.host(), bob.status]).toEqual([SERVER_ID, 'connected']);
      expect(sim.now - start).toBeLessThan(115);
      await sim.run(400);
    }
  });

  it('D21: a lead() job runs in one page, also after a deploy', async () => {
    const { sim, open, cat } = await busyCinema(options);
    const workers = new Set<string>();
    for (const id of ['ann', 'bob']) {
      void sim.node(id).leadership.lead(({ signal }) => {
        workers.add(id);
        signal.addEventListener('abort', () => workers.delete(id));
        return new Promise((end) => signal.addEventListener('abort', () => end()));
      });
    }
    for (const _ of range(2)) {
      await sim.run(10_000);
      expect([workers.size, await cat.host()]).toEqual([1, SERVER_ID]);
      open(SERVER_ID);
    }
  });

  it('D22: an outage holds calls for under 7 s, and they are replayed afterward', async () => {
    const { sim, open, ann, bob, cat } = await busyCinema(options);
    sim.crash(SERVER_ID);
    const pages = [ann, bob, cat];
    await drive(sim, Promise.all(pages.map((page) => page.actions.buy(page.user))), 7000);
    await sim.run(60_000);
    expect(pages.map(({ status }) => status)).toEqual(pages.map(() => 'provisional'));
    expect('bob' in ann.value).toBe(options.hasSignaling);
    const server = open(SERVER_ID);
    await sim.run(5000);
    expect(server.value).toEqual({ old: 'ann', ann: 'ann', bob: 'bob', cat: 'cat' });
    for (const page of pages)
      expect([page.status, page.undone, await page.host()]).toEqual(['connected', [], SERVER_ID]);
  });

  it('D22: an absence of 3 s and the slowest reconnection fork nothing', async () => {
    const { sim, open, ann, bob } = await busyCinema(options);
    sim.crash(SERVER_ID);
    const hosts = Promise.all([ann, bob, open('cat')].map(({ actions }) => actions.host()));
    await sim.run(3000 + 2000);
    open(SERVER_ID);
    expect(await drive(sim, hosts)).toEqual([SERVER_ID, SERVER_ID, SERVER_ID]);
  });

  it('D22a: newcomers wait for the server, say why, and enter when it returns', async () => {
    const { sim, open } = await busyCinema(options);
    for (const id of sim.running) sim.crash(id);
    const [dan, eve] = [open('dan'), open('eve')];
    await expect(dan.buy('old')).rejects.toThrow(/did not run. This device has no copy/);
    expect([eve.isReady, codesOf(sim, 'eve', 'fault')]).toEqual([false, ['awaiting-server']]);
    open(SERVER_ID);
    await expect(dan.buy('old')).rejects.toThrow('Taken');
  });

  it.each(['cat', 'dan'])('D24: the newer page of %s only displays, and waits', async (id) => {
    const { sim, open, ann } = await busyCinema(options);
    const newer = open(id, { version: 1 });
    const sale = newer.actions.buy('new', { timeoutMs: 60_000 });
    await ann.buy('A1');
    await sim.run(6000);
    expect(newer.value).toEqual({ old: 'ann', A1: 'ann', migratedBy: id });
    expect(codesOf(sim, id, 'fault')).toEqual(['awaiting-server']);
    sim.crash(SERVER_ID);
    await ann.buy('A2');
    await sim.run(30_000);
    expect([newer.status, ann.isOutdated]).toEqual(['connecting', false]);
    open(SERVER_ID, { version: 1 });
    await drive(sim, sale);
    await ann.buy('A3');
    expect(ann.value).toMatchObject({ migratedBy: SERVER_ID, A2: 'ann', new: id });
  });
});

it("D24: an older page's call outlasts a deploy", async () => {
  const { sim, open, ann } = await busyCinema();
  open(SERVER_ID, { version: 1 });
  await sim.runUntil(() => ann.isOutdated);
  sim.crash(SERVER_ID);
  await sim.run(2500);
  const host = outcomeOf(ann.actions.host());
  await sim.run(500);
  open(SERVER_ID, { version: 1 });
  expect(await drive(sim, host)).toBe(SERVER_ID);
});

it('R28: a copy does not expire if only the server has run its calls', async () => {
  const { sim, open } = await busyCinema();
  for (const id of sim.ids) sim.crash(id);
  await sim.run(365 * 24 * 60 * 60 * 1000);
  const bob = open('bob');
  await sim.run(100);
  expect(bob.value).toEqual({ old: 'ann' });
});

it('D22: a crowd on a slow network does not take an outage for congestion', async () => {
  const { sim, open, ann } = await busyCinema();
  for (const at of range(8)) open(`guest${at}`);
  await sim.run(12_000);
  sim.net.latency([600, 600]);
  await sim.run(8000);
  sim.crash(SERVER_ID);
  const start = sim.now;
  await ann.buy('A1');
  expect(sim.now - start).toBeLessThan(13_000);
});

it('D20a: a call that a device ran never resolves as connected, however slow its disk', async () => {
  const { sim, connect, diskMs, ann, bob } = await busyCinema();
  sim.net.partition([['bob']]);
  await ann.buy('A1');
  await bob.buy('B1');
  diskMs['bob'] = 2900;
  const seen = bob.actions.buy('A1').then(() => [bob.value['A1'], bob.status]);
  await sim.run(10);
  connect();
  expect(await drive(sim, seen)).toEqual(['ann', 'provisional']);
  await sim.runUntil(() => bob.status === 'connected', { withinMs: 1000 });
});

it('D20b: offline work does not overturn a confirmed call during an outage', async () => {
  const { sim, connect, ann, bob } = await busyCinema({ hasSignaling: true });
  sim.net.partition([['bob']]);
  await ann.buy('A1');
  await bob.buy('A1', 'A2', 'A3');
  sim.crash(SERVER_ID);
  connect();
  await sim.run(15_000);
  expect([ann.value['A3'], ann.undone, bob.undone]).toEqual(['bob', [], ['A1']]);
});

it('D20b: a copy that a running page takes over does not outrank a later confirmation', async () => {
  const { sim, open, connect, ann, bob } = await busyCinema({ hasSignaling: true });
  sim.net.partition([['bob']]);
  await bob.buy('B1');
  sim.pause('bob');

  // A second tab leaves a newer snapshot from the server on Bob's device.
  const tab = open('tab', { device: 'bob' });
  sim.net.partition([['bob']]);
  await tab.buy('B2');
  await sim.run(3000);
  sim.crash('tab');
  await ann.buy('A1');

  sim.resume('bob');
  await bob.buy('B3');
  await sim.runUntil(() => 'B2' in bob.value);
  await bob.buy('A1');

  sim.crash(SERVER_ID);
  connect();
  await sim.run(30_000);
  expect([ann.undone, bob.undone]).toEqual([[], ['A1']]);
  expect(bob.value).toEqual({ old: 'ann', A1: 'ann', B1: 'bob', B2: 'bob', B3: 'bob' });
});

it('D20b: a copy whose calls were all rejected does not come back', async () => {
  const { sim, open, connect, ann, bob, cat } = await busyCinema({ hasSignaling: true });
  sim.net.partition([['bob', 'cat']]);
  await ann.buy('A1', 'A2');
  await bob.buy('A1', 'A2');
  await sim.runUntil(() => 'A2' in cat.value);
  sim.crash('cat');
  connect();
  for (const undone of [['A1', 'A2'], []]) {
    const page = open('bob');
    await sim.run(8000);
    expect([page.value['A1'], page.undone]).toEqual(['ann', undone]);
  }
});

it('D20c: no message gives a visitor another way to change the state', async () => {
  const { sim, open, diskMs, server, ann } = await busyCinema();
  const tap = new Wiretap(sim);
  await drive(sim, open('dan').ready());
  const real = tap.updatesTo('dan')[0]?.snapshot as Snapshot;
  const { instance } = sim.node('bob');
  const ballot = `50/${instance}`;
  const value = { old: 'bob' };
  const snapshot = { ...real, ballot, fork: ballot, stake: 1e9, value };
  const send = (message: object) => tap.inject('bob', SERVER_ID, message);
  diskMs[SERVER_ID] = 200;
  send({ type: 'prepare', ballot, leader: leaderOf(sim, 'bob') });
  const update = { snapshot, deltas: [] };
  send({ type: 'accept', ballot, sequence: 1, update, committed: real.step, time: 0 });
  // This forces a recovery, during which the other forgeries arrive.
  send({ type: 'nack', ballot });
  await sim.run(50);
  const next = `66/${sim.node(SERVER_ID).instance}`;
  const promise = { type: 'promise', ballot: next, bytes: 1, time: 9e12, isCommitted: true };
  send({ ...promise, voter: SERVER_ID, header: headerOf(snapshot) });
  send({ ...promise, voter: instance, header: headerOf(snapshot) });
  send({ type: 'fetched', ballot: next, update: { snapshot: { ...real, value }, deltas: [] } });
  await ann.buy('A1');
  expect([tap.ballotOf('ann'), server.value]).toEqual([next, { old: 'ann', A1: 'ann' }]);
  expect(codesOf(sim, SERVER_ID, 'violation')).toEqual([]);
});

it('D20c: a field of another type of message does not get a snapshot past the server', async () => {
  const { sim, open } = await busyCinema();
  const tap = new Wiretap(sim);
  await drive(sim, open('dan').ready());
  const real = tap.updatesTo('dan')[0]?.snapshot as Snapshot;
  const ballot = `50/${sim.node('bob').instance}`;
  const update = { snapshot: { ...real, ballot, value: { old: 'bob' } }, deltas: [] };
  const accept = { type: 'accept', ballot, sequence: 1, update, committed: real.step, time: 0 };
  tap.inject('bob', SERVER_ID, { ...accept, voter: null });
  await sim.run(1000);
  const restarted = open(SERVER_ID);
  await drive(sim, restarted.ready());
  expect(restarted.value).toEqual({ old: 'ann' });
});

it('D22a: a newcomer continues from the copy of a peer, even if it leads', async () => {
  const { sim, open } = await busyCinema({ hasSignaling: true });
  for (const id of sim.running) sim.crash(id);
  const dan = open('dan');
  await sim.run(10_000);
  open('ann');
  await dan.buy('A1');
  expect([dan.value, dan.status]).toEqual([{ old: 'ann', A1: 'dan' }, 'provisional']);
});

it('R13a: the server gets all of 10,000 calls that were made offline', async () => {
  const { sim, connect, server, ann, bob } = await busyCinema();
  sim.net.partition([['bob']]);
  await ann.buy('A1');
  await bob.buy('first');
  await drive(sim, Promise.all(range(10_000).map(() => bob.actions.count())));
  connect();
  await sim.runUntil(() => bob.status === 'connected', { withinMs: 30_000 });
  expect([server.value, bob.undone]).toEqual([
    { old: 'ann', A1: 'ann', first: 'bob', count: '10000' },
    [],
  ]);
});

it('R13b: only calls that the server has yet to see can fill the log', async () => {
  const { sim, connect, server, bob } = await busyCinema();
  const note = (key: string) => outcomeOf(drive(sim, bob.actions.note(key.padEnd(1e6))));
  for (const key of 'abc') await note(key);
  sim.net.partition([['bob']]);
  for (const key of 'defg') expect(await note(key), key).toBeUndefined();
  expect(await note('h')).toBe('too-large');
  connect();
  await sim.runUntil(() => bob.status === 'connected', { withinMs: 60_000 });
  await note('i');
  expect([Object.keys(server.value), bob.undone]).toEqual([['old', ...'abcdefgi'], []]);
});

describe('a room that gains a server', () => {
  async function existingRoom(version = 0) {
    const world = cinema({ hasSignaling: true });
    await world.open('ann', { hasServer: false }).buy('A1', 'A2');
    // No replay could restore the field that this adds.
    await world.open('ann', { hasServer: false, version: 1 }).buy('A3');
    world.sim.crash('ann');
    const server = world.open(SERVER_ID, { version });
    const bob = world.open('bob', { version });
    await drive(world.sim, bob.ready());
    return { ...world, server, bob };
  }

  it('D23: keeps its state if a copy arrives before anyone acts', async () => {
    const { open, server } = await existingRoom(1);
    const ann = open('ann', { version: 1 });
    expect([await ann.host(), ann.status]).toEqual([SERVER_ID, 'connected']);
    expect(server.value).toEqual({ A1: 'ann', A2: 'ann', A3: 'ann', migratedBy: 'ann' });
  });

  it('D23: has its calls replayed otherwise', async () => {
    const { open, server, bob } = await existingRoom(1);
    await bob.buy('A1');
    const ann = open('ann', { version: 1 });
    await ann.host();
    expect([server.value, ann.undone]).toEqual([{ A1: 'bob', A2: 'ann', A3: 'ann' }, ['A1']]);
  });

  it('D23: is not adopted by older code', async () => {
    const { sim, open, bob } = await existingRoom(0);
    open('ann', { version: 1 });
    await sim.run(10_000);
    expect([await bob.host(), bob.value]).toEqual([SERVER_ID, {}]);
  });
});

it('D25: a page without a server follows one while it is a member', async () => {
  const { sim, open } = await busyCinema({ hasSignaling: true });
  const dan = open('dan', { hasServer: false });
  sim.net.cut('dan', SERVER_ID);
  expect([await dan.host(), dan.status]).toEqual([SERVER_ID, 'connected']);
  for (const id of sim.running) if (id !== 'dan') sim.leave(id);
  await sim.run(5000);
  expect([await dan.host(), dan.value]).toEqual(['dan', { old: 'ann' }]);
});

it("D25: the other states of a room's node do not involve its server", async () => {
  const { sim } = await busyCinema();
  const other = (id: string) =>
    replicated(sim.node(id), 'other', {}, { actions: { host: () => id } });
  other('ann');
  expect(['ann', 'bob']).toContain(await drive(sim, other('bob').actions.host()));
});
