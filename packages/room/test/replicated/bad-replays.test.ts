import { expect, test } from 'vitest';
import { drive, room } from './room.ts';
import {
  addMany,
  codesOf,
  heal,
  healTo,
  MiB,
  range,
  readMany,
  split,
  watchRollbacks,
} from './story.ts';
import { Wiretap } from './wiretap.ts';

const from = { id: 'x', instance: 'x', user: 'x' };
const call = { id: 1, name: 'add', input: 'forged', time: 1, from };

async function tappedRoom(...args: Parameters<typeof room>) {
  const story = await room(...args);
  const wire = new Wiretap(story.sim);
  await story.add(story.leader, 'a');
  return { ...story, wire, ballot: wire.ballotOf(story.followers[0]) };
}

test('R18: malformed replays, chunks and farewells are reported and ignored', async () => {
  const { sim, add, wire, ballot } = await tappedRoom('devices');
  const badCalls = [
    { id: 2 ** 52 },
    { time: -1 },
    ...[7, '', 'too long', 'a b c ', null].map((fingerprint) => ({ fingerprint })),
    { from: { ...from, user: 1 } },
    { from: { ...from, meta: 'x'.repeat(5000) } },
    { input: 'x'.repeat(MiB) },
    { error: 'x'.repeat(MiB) },
    { input: range(101).reduce<unknown>((inner) => [inner], 0) },
  ];
  const messages = [
    ...badCalls.map((part) => ({ type: 'replay', ballot, calls: [{ ...call, ...part }] })),
    { type: 'replay', ballot, calls: Array(257).fill(call) },
    { type: 'chunk', ballot, number: 1, chunk: { callers: [], calls: [{ ...call, from: 0 }] } },
    { type: 'fetch-chunk', ballot, number: '__proto__' },
    { type: 'closed', revision: -1 },
  ];
  for (const message of messages) wire.inject('n2', 'n1', message);
  await sim.run(1000);
  expect(codesOf(sim, 'n1', 'violation')).toEqual(messages.map(() => 'R18'));
  expect(await add('n2', 'b')).toBe(2);
});

test.each(['tabs', 'quorum'] as const)('R18: %s mode ignores replays', async (mode) => {
  const { sim, add, wire, ballot, leader, followers } = await tappedRoom(mode);
  wire.inject(followers[0], leader, { type: 'replay', ballot, calls: [call] });
  await sim.run(500);
  expect(await add(leader, 'b')).toBe(2);
});

test('R18: a patch cannot make the log endless or unreadable', async () => {
  const { sim, add, wire } = await tappedRoom('devices');
  await sim.run(500);
  const accept = wire.ofType('accept', 'n2').at(-1)?.message;
  const base = { ballot: accept?.ballot, step: Number(accept?.committed) };
  const changes = [
    { log: { last: 2 ** 40 } },
    { log: { chunks: { 1: { callers: ['set', []] } } } },
    { log: { chunks: { 1: null } } },
    { provisional: ['set', {}] },
  ];
  for (const change of changes) {
    const patch = { step: base.step + 1, ...change };
    wire.inject('n1', 'n2', { ...accept, update: { deltas: [{ base, patch }] } });
  }
  await sim.run(500);
  expect(codesOf(sim, 'n2', 'violation')).toEqual(changes.map(() => 'R18'));
  expect(await add('n2', 'b')).toBe(2);
});

test('R18: a batch that names an unknown caller is reported and changes nothing', async () => {
  const { sim, list, add, wire } = await tappedRoom('devices');
  await sim.run(500);
  const accept = wire.ofType('accept', 'n2').at(-1)?.message;
  const base = { ballot: accept?.ballot, step: Number(accept?.committed) };
  const committed = base.step + 1;
  const inject = async (fields: object) => {
    const batch = { time: accept?.time, released: [], calls: [[0, 'add', '', 'b']], ...fields };
    const deltas = [{ base, batch, patch: { step: committed, value: { 0: 'forged' } } }];
    wire.inject('n1', 'n2', { ...accept, committed, update: { deltas } });
    await sim.run(200);
  };
  const invalid = [
    ...[1, -1, 0.5, 'length', null, { id: 'a' }].map((caller) => ({
      calls: [[caller, 'add', '']],
    })),
    { calls: [[0]] },
    { calls: [[0, 'add', 'not a hash']] },
    { calls: Array(1025).fill([0, 'add', '']) },
    { released: [1] },
    { released: [0, 0] },
    { time: -1 },
  ];
  for (const fields of invalid) await inject(fields);
  expect(codesOf(sim, 'n2', 'violation')).toEqual(invalid.map(() => 'R18'));
  expect([await add('n2', 'b'), list('n2').value]).toEqual([2, ['a', 'b']]);
});

test('R18: senseless replays run at most once and block nobody', async () => {
  const { sim, add, wire, ballot } = await tappedRoom('devices');
  const calls = [
    { ...call, name: 'constructor' },
    { ...call, id: 2, error: { kind: 7 }, from: { ...from, user: 'n2' } },
    { ...call, id: 3, time: 2 ** 52, previousId: 2 ** 52 },
  ];
  for (const id of ['n2', 'n3']) wire.inject(id, 'n1', { type: 'replay', ballot, calls });
  await sim.run(500);
  await split(sim, ['n3']);
  await add('n1', 'b');
  await add('n3', 'c');
  await healTo(sim, ['a', 'forged', 'b', 'c']);
});

test('R18: a forged call id cannot block its victim, or the member that replays it', async () => {
  const { sim, add, wire } = await tappedRoom('devices', { nodes: 5 });
  await split(sim, ['n4', 'n5']);
  await add('n1', 'b');
  // The forged call has to be replayed, so its side must lose although it makes more changes.
  await readMany(sim, 'n1', 2);
  const forged = { ...call, id: 2 ** 48, from: { ...from, instance: sim.node('n4').instance } };
  wire.inject('n5', 'n4', { type: 'replay', ballot: wire.ballotOf('n5'), calls: [forged] });
  await sim.run(500);
  await add('n4', 'unreplayable');
  await add('n5', 'c');
  const rollbacks = watchRollbacks(sim);
  await healTo(sim, ['a', 'b', 'forged', 'c']);
  expect(rollbacks).toMatchObject({ n4: [{ isTruncated: true }] });
  expect(await add('n4', 'd')).toBe(5);
});

test.each([
  ['oversized', Array(5).fill('x'.repeat(MiB - 2))],
  ['incomplete', ['x']],
])('R18: a newcomer refuses an %s chunk', async (_, inputs) => {
  const { sim, list } = await room('devices', { nodes: 2 });
  await addMany(sim, 'n1', 70);
  sim.add('n3');
  const wire = new Wiretap(sim);
  wire.drop = ({ message }) => message.type === 'chunk';
  await drive(sim, list('n3').ready());
  const chunk = { callers: [from], calls: inputs.map((input) => ({ ...call, input, from: 0 })) };
  wire.inject('n2', 'n3', { type: 'chunk', ballot: wire.ballotOf('n3'), number: 1, chunk });
  await sim.run(100);
  wire.drop = null;
  await sim.run(3000);
  const saved = Object.values(sim.store('n3').journals).join();
  expect(['x', 'n1 0'].map((input) => saved.includes(`"input":"${input}`))).toEqual([false, true]);
});

test('R18: a false farewell affects only its sender', async () => {
  const { sim, list, add, wire } = await tappedRoom('devices');
  for (const id of ['n1', 'n2']) wire.inject('n3', id, { type: 'closed', revision: 2 ** 52 });
  await heal(sim);
  expect([await add('n2', 'b'), list('n2').online]).toEqual([2, ['n1', 'n2']]);
});
