import type { Simulation } from '@doyen/core/testing';
import { describe, expect, test } from 'vitest';
import { NO_CHANGE } from '../../src/replicated/value/fingerprint.ts';
import { drive, listOn, MODES, room } from './room.ts';
import { addMany, heal, healTo, MiB, range, readMany, split, watchRollbacks } from './story.ts';
import { Wiretap } from './wiretap.ts';

const TRUNCATED = expect.arrayContaining([expect.objectContaining({ isTruncated: true })]);

/** Starting this many nodes would be slow, so n4 hands the leader one call of each. */
async function visit(sim: Simulation, wire: Wiretap, count: number): Promise<void> {
  await readMany(sim, 'n1', 1);
  for (let left = count; left > 0; left -= 256) {
    await sim.run(1500);
    const time = listOn(sim, 'n1').now;
    const calls = range(Math.min(left, 256)).map((at) => {
      const id = `${time}/${at}`;
      return {
        id: 1,
        name: 'read',
        fingerprint: NO_CHANGE,
        time,
        from: { id, instance: id, user: id },
      };
    });
    wire.inject('n4', 'n1', { type: 'replay', ballot: wire.ballotOf('n4'), calls });
  }
  await sim.run(1500);
}

describe('a long partition', () => {
  test('R13: 900 offline calls are replayed within 2 s', async () => {
    const { sim, list, add } = await room('devices', { latencyMs: [10, 60] });
    await split(sim, ['n3']);
    await add('n1', 'room');
    await readMany(sim, 'n1', 450);
    const items = await addMany(sim, 'n3', 900);
    const guest = list('n3');
    sim.net.heal();
    await sim.runUntil(() => sim.node('n3').members.length > 1);
    await sim.runUntil(() => guest.value[0] === 'room' && guest.pending === 0, { withinMs: 2000 });
    expect(guest.value).toEqual(['room', ...items]);
  });

  test.each([
    [2000, 20],
    [2000, 1000],
    [200, 20_000],
  ])('R13: %i offline calls of %i bytes are all replayed', async (count, bytes) => {
    const { sim, add } = await room('devices', { nodes: 5 });
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n5']);
    await add('n1', 'room');
    await readMany(sim, 'n1', count / 4);
    await add('n5', 'first');
    await readMany(sim, 'n5', count - 1, { padding: 'x'.repeat(bytes - 14) });
    await healTo(sim, ['room', 'first']);
    expect(rollbacks).toEqual({});
  });

  test('R23: if both sides outgrow the log, the losers are told, even one that returns last', async () => {
    const { sim, list } = await room('devices', { nodes: 5 });
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n4', 'n5']);
    await readMany(sim, 'n1', 2300);
    const items = await addMany(sim, 'n5', 2176);
    await sim.run(1000);
    await split(sim, ['n5']);
    expect(rollbacks).toEqual({ n4: TRUNCATED });
    await healTo(sim, items.slice(64));
    expect(rollbacks).toEqual({ n4: TRUNCATED, n5: TRUNCATED });
    expect(list('n5').status).toBe('connected');
  });

  test('R23: a rejection in a room with a full log is not a truncation', async () => {
    const { sim, list } = await room('devices', { nodes: 5 });
    await readMany(sim, 'n5', 2200);
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n4', 'n5']);
    await readMany(sim, 'n1', 200);
    for (const id of ['n1', 'n5']) await drive(sim, list(id).actions.claim('seat'));
    await sim.run(1000);
    await split(sim, ['n5']);
    await healTo(sim, ['seat']);
    expect(rollbacks).toMatchObject({
      n5: [{ calls: [{ fate: 'rejected' }], isTruncated: false }],
    });
  });

  test.each(['before', 'after'])(
    'R23: an author that leaves %s the merge is told if its rejection has left the log',
    async (moment) => {
      const { sim, list } = await room('devices', { nodes: 5 });
      const rollbacks = watchRollbacks(sim);
      await split(sim, ['n4', 'n5']);
      for (const id of ['n1', 'n5']) await drive(sim, list(id).actions.claim('seat'));
      await sim.run(1000);
      const wire = new Wiretap(sim);
      if (moment === 'after') {
        wire.drop = ({ message }) => message.type === 'replay';
        await heal(sim);
      }
      wire.drop = ({ from, to }) => from === 'n5' || to === 'n5';
      await split(sim, moment === 'before' ? ['n5'] : sim.ids.slice());
      await readMany(sim, 'n1', 2200);
      for (const _ of range(300)) await readMany(sim, 'n1', 1);
      wire.drop = null;
      await healTo(sim, ['seat']);
      expect(rollbacks).toEqual({ n5: TRUNCATED });
    },
  );
});

describe('a full caller table', () => {
  test.each([
    [8000, ['offline'], {}],
    [8700, [], { n3: TRUNCATED }],
  ])('R8, R23: after %i other callers, an offline call leaves %j', async (count, value, events) => {
    const { sim, add, list } = await room('devices', { nodes: 4 });
    const [rollbacks, wire] = [watchRollbacks(sim), new Wiretap(sim)];
    await readMany(sim, 'n2', 1);
    await split(sim, ['n2'], ['n3']);
    await add('n3', 'offline');
    await visit(sim, wire, count);
    await healTo(sim, value);
    expect(rollbacks).toEqual(events);
    const newcomer = new Wiretap(sim);
    await drive(sim, list(sim.add('n5').id).ready());
    expect(newcomer.packets.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(400_000);
  });

  test('R23: a merge in a room that has forgotten callers is not a truncation', async () => {
    const { sim, add } = await room('devices', { nodes: 4 });
    const [rollbacks, wire] = [watchRollbacks(sim), new Wiretap(sim)];
    await visit(sim, wire, 8700);
    await split(sim, ['n3']);
    await add('n3', 'kept');
    await visit(sim, wire, 1100);
    await healTo(sim, ['kept']);
    expect(rollbacks).toEqual({});
  });
});

describe('large calls', () => {
  const padding = 'x'.repeat(MiB - 20);

  test('R13: inputs of 1 MiB are replayed, saved, and spared a newcomer', async () => {
    const { sim, list, add } = await room('devices');
    await split(sim, ['n3']);
    await add('n1', 'room');
    await readMany(sim, 'n1', 2);
    await add('n3', 'before');
    await readMany(sim, 'n3', 3, { padding });
    await add('n3', 'after');
    list(sim.restart('n3').id);
    const rollbacks = watchRollbacks(sim);
    await healTo(sim, ['room', 'before', 'after']);
    expect(rollbacks).toEqual({});
    const wire = new Wiretap(sim);
    await drive(sim, list(sim.add('n4').id).ready());
    expect(JSON.stringify(wire.updatesTo('n4')).length).toBeLessThan(5000);
  });

  test('R12: a side whose inputs exceed 4 MiB wins instead of losing calls', async () => {
    const { sim, add } = await room('devices');
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n3']);
    await add('n1', 'room');
    await add('n3', 'guest');
    await readMany(sim, 'n3', 5, { padding });
    await healTo(sim, ['guest', 'room']);
    expect(rollbacks).toEqual({});
  });

  test('R13: the results of replays do not push their caller out of the table', async () => {
    const { sim, add } = await room('devices');
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n3']);
    await add('n1', 'room');
    await readMany(sim, 'n1', 130);
    await readMany(sim, 'n3', 256, { bytes: 20_000 });
    await add('n3', 'guest');
    await healTo(sim, ['room', 'guest']);
    expect(rollbacks).toEqual({});
  });
});

test.each(MODES)("R8: a departed caller's results are released (%s)", async (mode) => {
  const { sim, list } = await room(mode);
  for (const id of ['n4', 'n5', 'n6']) {
    await readMany(sim, sim.add(id).id, 1, { bytes: 20_000 });
    sim.leave(id);
    await sim.run(2000);
  }
  const wire = new Wiretap(sim);
  await drive(sim, list(sim.add('n7').id).ready());
  expect(JSON.stringify(wire.updatesTo('n7')).length).toBeLessThan(5000);
});

test('R21: the snapshot and the saved copy stay flat', async () => {
  const { sim } = await room('devices', { nodes: 2 });
  const peaks: number[] = [];
  for (const _ of range(4)) {
    let peak = 0;
    for (const _ of range(50)) {
      await readMany(sim, 'n2', 100);
      peak = Math.max(peak, JSON.stringify(sim.store('n2').journals).length);
    }
    peaks.push(peak);
  }
  expect(peaks[3]).toBeLessThan(1.2 * (peaks[1] as number));
  expect(peaks[3]).toBeLessThan(600_000);
  const wire = new Wiretap(sim);
  await drive(sim, sim.node('n1').leadership.transfer('n2'));
  await sim.run(1000);
  const sizes = wire.ofType('promise').map(({ message }) => message.bytes);
  expect(sizes.map((bytes) => bytes < 200_000)).toEqual([true]);
});
