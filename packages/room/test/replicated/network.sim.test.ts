import { describe, expect, test, vi } from 'vitest';
import { applyRequest, emptyAcceptor } from '../../src/replicated/protocol/acceptor.ts';
import { numberOf } from '../../src/replicated/protocol/ballot.ts';
import { drive, MODES, room } from './room.ts';
import { MiB, openApp, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

test('R1, R2: a promise to someone else survives a restart, and is outbid', async () => {
  const { sim, list, add, leader, followers } = await room('quorum');
  const [member, rival] = followers;
  const wire = new Wiretap(sim);
  const { instance } = sim.node(rival);
  const prepare = (number: number) =>
    wire.inject(rival, member, {
      type: 'prepare',
      ballot: `${number}/${instance}`,
      leader: instance,
    });
  wire.drop = ({ to }) => to === leader;
  prepare(500);
  await sim.runUntil(() => wire.ofType('promise').length > 0);
  list(sim.restart(member).id);
  wire.drop = null;
  await add(member, 'a');
  // This time the coordinator is idle, so the member has to speak up.
  await sim.run(3000);
  prepare(900);
  await sim.run(3000);
  const numbers = wire.ofType('prepare', rival).map(({ message }) => numberOf(message.ballot));
  expect([...new Set(numbers)]).toEqual([501, 901]);
});

test('R2, R5: an acceptor ignores lower ballots, and deltas for another stamp', async () => {
  const { sim, list } = await room('devices');
  const wire = new Wiretap(sim);
  await drive(sim, list(sim.add('n4').id).actions.add('a'));
  const accepts = wire.ofType('accept', 'n4').map(({ message }) => message);
  const updates = accepts.filter(({ update }) => update);
  const replay = (messages: typeof updates, start = emptyAcceptor('voter')) =>
    messages.reduce((state, message) => applyRequest(state, message), start).history?.head.value;
  expect(replay(updates)).toEqual(['a']);
  expect(replay(updates.toSpliced(1, 1))).toEqual([]);
  expect(replay(updates, { ...emptyAcceptor('voter'), promised: '99/other' })).toBeUndefined();
});

describe.each(['devices', 'quorum'] as const)('%s', (mode) => {
  test('R3: a successor that is behind fetches from one replica, and commits before it acts', async () => {
    const { sim, list, add, leader, followers } = await room(mode);
    const [successor] = followers;
    const wire = new Wiretap(sim);
    wire.drop = ({ to, message }) => to === successor && message.type === 'accept';
    await add(leader, 'a');
    await drive(sim, sim.node(leader).leadership.transfer(successor));
    wire.drop = ({ message }) => message.type === 'accepted';
    const call = list(successor).actions.add('unique');
    await sim.run(2000);
    expect(JSON.stringify(wire.packets)).not.toContain('unique');
    expect([wire.ofType('fetch').length, list(successor).value]).toEqual([1, []]);
    wire.drop = null;
    expect(await drive(sim, call)).toBe(2);
  });

  test('R4: nothing shows before the commit, and waiting calls share the next step', async () => {
    const { sim, list, leader, followers } = await room(mode);
    const wire = new Wiretap(sim);
    wire.drop = ({ message }) => message.type === 'accepted';
    const onSettled = vi.fn();
    for (const id of [leader, ...followers]) {
      void list(id).actions.add(id).then(onSettled);
      void list(id).actions.addLater({ item: id, ms: -1 }).catch(onSettled);
      await sim.run(500);
    }
    expect(onSettled).not.toHaveBeenCalled();
    expect(sim.ids.flatMap((id) => list(id).value)).toEqual([]);
    expect(wire.updatesTo(followers[0])).toHaveLength(1);
    wire.drop = null;
    await sim.runUntil(() => onSettled.mock.calls.length === 6);
    expect(wire.updatesTo(followers[0]).flatMap(({ deltas }) => deltas)).toHaveLength(2);
  });

  test.each(['stalls', 'full buffers', 'reconnects', 'a lossy network'])(
    'R7: calls take effect once and in order through %s',
    async (fault) => {
      const { sim, list, leader, followers } = await room(mode);
      const [caller] = followers;
      if (fault === 'a lossy network')
        for (const kind of ['loss', 'duplicate', 'reorder'] as const) sim.net[kind](0.15);
      const items = range(60).map(String);
      const calls: Promise<number>[] = [];
      for (const at of range(60)) {
        calls.push(list(caller).actions.add(String(at)));
        await sim.run(20);
        if (at % 15 !== 0) continue;
        const [from, to] = at % 2 === 0 ? [caller, leader] : [leader, caller];
        sim.net.heal();
        if (fault === 'reconnects') sim.net.reconnect(from, to);
        else sim.net.stall(from, to, { maxMessages: fault === 'stalls' ? 1000 : 1 });
      }
      sim.net.heal();
      expect(await drive(sim, Promise.all(calls))).toEqual(range(60).map((at) => at + 1));
      await sim.run(10_000);
      for (const id of sim.ids) expect(list(id).value).toEqual(items);
    },
  );
});

test.each([
  // Two round trips take at most 120 ms. A large step takes a few more to measure the link.
  { steps: 250, bytes: 10, withinMs: 125, inFlight: 8, hasSnapshot: false },
  { steps: 400, bytes: 10, withinMs: 125, inFlight: 8, hasSnapshot: true },
  { steps: 12, bytes: 30_000, withinMs: 125, inFlight: 8, hasSnapshot: false },
  { steps: 6, bytes: 150_000, withinMs: 300, inFlight: 0, hasSnapshot: false },
  { steps: 6, bytes: MiB - 100, withinMs: 400, inFlight: 0, hasSnapshot: true },
])('R5, R19: a replica that misses $steps steps of $bytes bytes delays no one', async (story) => {
  const { sim } = await room('devices');
  const app = await openApp(
    sim,
    { text: '' },
    {
      set: (draft, at: number) => void Object.assign(draft, { text: `${at}`.padEnd(story.bytes) }),
    },
  );
  const wire = new Wiretap(sim);
  wire.drop = ({ to }) => to === 'n3';
  for (const at of range(story.steps)) await drive(sim, app('n2').actions.set(at), story.withinMs);
  const sequences = new Set(wire.ofType('accept', 'n3').map(({ message }) => message.sequence));
  expect(sequences.size).toBe(story.inFlight);
  const sent = wire.packets.filter(({ to }) => to === 'n3');
  expect(sent.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(256 * 1024);
  wire.drop = null;
  wire.packets = [];
  await sim.run(3000);
  expect(app('n3').value.text.trim()).toBe(String(story.steps - 1));
  const snapshots = wire.packets.filter(({ text }) => text.includes('"snapshot"'));
  expect(snapshots).toHaveLength(Number(story.hasSnapshot));
});

test.each(MODES)('R5, R19: only deltas travel, and an idle state is silent (%s)', async (mode) => {
  const { sim, add, leader, followers } = await room(mode);
  await add(leader, 'x'.repeat(200_000));
  await sim.run(1000);
  const wire = new Wiretap(sim);
  await add(followers[0], 'a');
  sim.leave(leader);
  await add(followers[0], 'b');
  await sim.run(5000);
  expect(Math.max(...wire.packets.map(({ bytes }) => bytes))).toBeLessThan(1000);
  wire.packets = [];
  await sim.run(30_000);
  expect(wire.packets).toEqual([]);
});
