import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { drive, MODES, type Mode, room } from './room.ts';
import { codesOf } from './story.ts';
import { Wiretap } from './wiretap.ts';

const GARBAGE = [
  new Uint8Array([0xff, 0xfe]),
  '["list",{"type":"na',
  'null',
  '["list"]',
  '["list",{"type":"absent","__proto__":{"polluted":1}}]',
  `${'['.repeat(100_000)}${']'.repeat(100_000)}`,
  { type: null },
  ...[5, '', '-1/a', '1e9/a', `${2 ** 52}/a`, '9999999999999999/a'].map((ballot) => ({
    type: 'nack',
    ballot,
  })),
  { type: 'prepare', ballot: '7/someone else', leader: 'a' },
];

const SKIPPED = [
  { type: 'constructor' },
  // Each of these has a field that belongs to another type of message. If the first one's `ballot`
  // were used, every later ballot would be invalid.
  { type: 'absent', ballot: 'x' },
  { type: 'nack', ballot: '0/', voter: null },
  { type: 'hello', profile: { revision: 99, version: 0, device: 'a', user: 'a', ballot: 'x' } },
];

const HOSTILE_CHANGES = [
  JSON.parse('{"__proto__":{"polluted":1}}'),
  { constructor: { prototype: { polluted: 1 } } },
  { unknown: { a: 1 } },
  { unknown: ['delete'] },
  { value: { 0: 'forged', length: 2 ** 31 } },
  { value: { 0: 'forged', [2 ** 31]: 1 } },
  { value: null },
  { voters: ['set', []] },
  { timers: ['delete'] },
  { value: { splice: [[0, 99, []]] } },
  { value: ['move'] },
];

describe.each(MODES)('%s', (mode) => {
  test('R18: malformed messages and absurd ballots are reported and ignored', async () => {
    const { sim, add, leader, followers } = await room(mode);
    const wire = new Wiretap(sim);
    for (const content of GARBAGE) wire.inject(followers[0], leader, content);
    await sim.run(1000);
    expect(codesOf(sim, leader, 'violation')).toEqual(GARBAGE.map(() => 'R18'));
    expect(wire.packets).toEqual([]);
    expect(await add(leader, 'a')).toBe(1);
  });

  test("R18a: an unknown type, or another type's field, has no effect", async () => {
    const { sim, add, leader, followers } = await room(mode);
    const wire = new Wiretap(sim);
    for (const content of SKIPPED) wire.inject(followers[0], leader, content);
    await sim.run(1000);
    expect(await add(leader, 'a')).toBe(1);
    expect(sim.ids.flatMap((id) => codesOf(sim, id, 'violation'))).toEqual([]);
  });

  test('R18: an invalid patch is reported, and no part of it is applied or stored', async () => {
    const { sim, list, add, leader, followers } = await room(mode);
    const [victim] = followers;
    const wire = new Wiretap(sim);
    await add(victim, 'a');
    await sim.run(500);
    const accept = wire.ofType('accept', victim).at(-1)?.message;
    const base = { ballot: accept?.ballot, step: Number(accept?.committed) };
    const committed = base.step + 1;
    const forged = { step: committed, value: { 0: 'forged' } };
    const patches = [1, ...HOSTILE_CHANGES.map((changes) => ({ ...forged, ...changes }))];
    for (const patch of patches) {
      wire.inject(leader, victim, { ...accept, committed, update: { deltas: [{ base, patch }] } });
    }
    await sim.run(500);
    expect(codesOf(sim, victim, 'violation')).toEqual(patches.map(() => 'R18'));
    expect([list(victim).value, 'polluted' in {}]).toEqual([['a'], false]);
    sim.restart(victim);
    await add(victim, 'b');
    expect([list(victim).value, codesOf(sim, victim, 'fault')]).toEqual([['a', 'b'], []]);
  });

  test.each(fixedSeeds(2))('R18: the cluster outlives mutated packets (seed %i)', (seed) =>
    fuzz(mode, seed),
  );

  test.each([3, 6, 7])(
    'R18: forged packets cause no exception or fault (seed %i)',
    async (seed) => {
      const { sim, list, leader, followers } = await room(mode, { seed });
      sim.add('n4');
      const wire = new Wiretap(sim);
      const mutations = await sampleMutations(seed);
      wire.drop = ({ from, to, message }) => {
        for (const [position, junk] of mutations.splice(0, 3))
          wire.inject(from, to, mutate(message, position, junk));
        return false;
      };
      await drive(sim, Promise.allSettled(sim.ids.map((id) => list(id).actions.add(id))));
      await drive(sim, sim.node(leader).leadership.transfer(followers[0]));
      await sim.run(2000);
      // Restarting replays the journals.
      for (const id of sim.ids) list(sim.restart(id).id);
      await sim.run(15_000);
      expect(sim.ids.flatMap((id) => codesOf(sim, id, 'fault'))).toEqual([]);
    },
  );
});

test('R18: a voter named __proto__ cannot make the state unreadable', async () => {
  const { sim, add, leader, followers } = await room('quorum');
  const wire = new Wiretap(sim);
  wire.drop = ({ from, to, message }) => {
    if (from === followers[0]) wire.inject(from, to, { ...message, voter: '__proto__' });
    return false;
  };
  await add(leader, 'a');
  await sim.run(1000);
  expect(await add(leader, 'b')).toBe(2);
  expect(codesOf(sim, leader, 'violation')).toContain('R18');
});

test('R5: a replica that cannot apply a delta is repaired with a snapshot', async () => {
  const { sim, list, add } = await room('devices');
  const wire = new Wiretap(sim);
  // A damaged but well-formed delta leaves n3 with an empty list, so the next splice is out of
  // range.
  wire.drop = ({ from, to, message }) => {
    if (to === 'n3')
      wire.inject(from, to, JSON.stringify(['list', message]).replace('["a"]', '[]'));
    return to === 'n3';
  };
  await add('n1', 'a');
  await sim.run(500);
  expect(list('n3').value).toEqual([]);
  wire.drop = null;
  await add('n1', 'b');
  await sim.run(5000);
  expect(list('n3').value).toEqual(['a', 'b']);
});

const JUNK = [undefined, null, -1, 0.5, 2 ** 53, '', '__proto__', [], {}, [[]], true];

function sampleMutations(seed: number) {
  const mutation = fc.tuple(fc.noBias(fc.nat()), fc.constantFrom<unknown>(...JUNK));
  return fc.sample(mutation, { seed, numRuns: 2000 });
}

/** Replaces or removes one part of a message, at any depth. */
function mutate(message: object, position: number, junk: unknown): object {
  const copy = structuredClone(message);
  const slotsOf = (parent: unknown): [object, string][] =>
    typeof parent === 'object' && parent !== null
      ? Object.entries(parent).flatMap(
          ([key, child]) => [[parent, key], ...slotsOf(child)] as [object, string][],
        )
      : [];
  const slots = slotsOf(copy);
  Reflect.set(...(slots[position % slots.length] as [object, string]), junk);
  return copy;
}

/**
 * Follows every packet with mutated copies. The original goes first because members are trusted:
 * a mutation that is still well formed is a lie, which no rule promises to detect.
 */
async function fuzz(mode: Mode, seed: number): Promise<void> {
  const { sim, list, add, leader, followers } = await room(mode, { seed });
  sim.add('n4');
  const wire = new Wiretap(sim);
  const mutations = await sampleMutations(seed);
  wire.drop = ({ from, to, message }) => {
    wire.inject(from, to, message);
    for (const [position, junk] of mutations.splice(0, 6))
      wire.inject(from, to, mutate(message, position, junk));
    return true;
  };
  await add('n4', 'a');
  await drive(sim, list(leader).actions.addLater({ item: 'timer', ms: 60_000 }));
  await drive(sim, sim.node(leader).leadership.transfer(followers[0]));
  await add(leader, 'b');
  wire.drop = null;
  await sim.run(61_000);
  for (const id of sim.ids) {
    expect(list(id).value).toEqual(['a', 'b', 'timer']);
    expect(codesOf(sim, id, 'violation')).toContain('R18');
    expect(codesOf(sim, id, 'fault')).toEqual([]);
  }
}
