import { SERVER_ID } from '@doyen/core/internal';
import { expect, test } from 'vitest';
import {
  EMPTY_CALLER_TABLE,
  lastIdOf,
  trimCallers,
} from '../../src/replicated/protocol/callers.ts';
import { instancePrefixOf } from '../../src/replicated/protocol/users.ts';
import { NO_CHANGE } from '../../src/replicated/value/fingerprint.ts';
import { junkOf } from '../fuzz/transfers.ts';
import { usedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { heal, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const LONG = 'x'.repeat(2000);

test('R13c: a device does not log the input of a failed call either', async () => {
  const { sim, ada, stored } = await usedRoom();
  sim.crash(SERVER_ID);
  await sim.run(10_000);
  await ada.add('offline');

  await expect(drive(sim, ada.actions.refuse('marker'))).rejects.toThrow('Refused');
  expect(stored('ada')).toContain('Refused');
  expect(stored('ada')).not.toContain('marker');
});

test.each(['stays open', 'reloads'])(
  'R23b: a call that only her fork has granted is reported once if her page %s',
  async (fate) => {
    const { sim, open, ada, bob, cat } = await usedRoom();
    sim.net.cut(SERVER_ID, 'ada', { oneWay: true });
    await drive(sim, bob.actions.offer('seat'));
    const calls = ['seat', 'other seat', 'ada: first'].map((item) => ada.actions.offer(item));
    await sim.run(200);
    sim.net.partition([['ada']]);
    expect(await drive(sim, Promise.all(calls))).toEqual([2, 3, false]);

    await sim.run(1000);
    if (fate === 'reloads') sim.crash('ada');
    const page = fate === 'reloads' ? open('ada') : ada;
    sim.net.heal();
    await sim.run(30_000);
    expect(page.value).toEqual(['ada: first', 'seat', 'other seat']);

    sim.crash('ada');
    const next = open('ada');
    await sim.run(15_000);
    expect([page, next, bob, cat].map(({ undone }) => undone)).toEqual([['seat'], [], [], []]);
  },
);

test('D33b: a caller gets a detailed error whole, and a huge one as a summary', async () => {
  const { sim, bob } = await usedRoom();
  const errorOf = (input: unknown) => drive(sim, bob.actions.quote(input)).catch((error) => error);
  expect(await errorOf([LONG])).toMatchObject({ message: `Invalid: ["${LONG}"]`, input: [LONG] });

  const summary = await errorOf([LONG.repeat(10)]);
  expect(summary).toBeInstanceOf(RangeError);
  expect(summary.message).toMatch(/^Invalid: \["x{489}$/);
  expect({ ...summary }).toEqual({ code: 'invalid' });
});

test('D33a, D33b: many small calls do not add up to a heap of arrays', async () => {
  const { sim, ada, bob, stored } = await usedRoom();
  const tap = new Wiretap(sim);
  await ada.add('second');
  const ballot = tap.ballotOf('bob');
  const junk = junkOf(900);

  const from = { id: 'bob', instance: `${instancePrefixOf('bob')}old`, user: 'bob', meta: junk };
  const calls = range(50).map((at) => ({ id: at + 1, name: 'add', from, time: 1, error: junk }));
  tap.inject('bob', SERVER_ID, { type: 'replay', ballot, calls });
  await drive(sim, Promise.all(range(50).map(() => bob.actions.ignore(junk))));
  expect(stored()).toContain(from.instance);
  expect(stored()).not.toContain('[],[]');

  // Bob never acknowledges these errors, so they stay in the caller table.
  const quotes = range(200).map((at) => ({ id: at + 100, name: 'quote', input: junk }));
  tap.drop = ({ from }) => from === 'bob';
  const message = { type: 'calls', ballot, seenIndex: 1, previousId: 0, user: 'bob' };
  tap.inject('bob', SERVER_ID, { ...message, calls: quotes });
  await sim.run(1000);
  const echoCount = stored().split('"value":[[],').length - 1;
  expect(echoCount).toBeGreaterThan(0);
  // Each has the input twice, and together they get 256 KiB.
  expect(echoCount).toBeLessThan((256 * 1024) / 1800);

  await expect(drive(sim, ada.actions.quote(['A1']))).rejects.toMatchObject({ input: ['A1'] });
});

test('D33b: every row of a failed import gets its whole error', async () => {
  const { sim, bob } = await usedRoom();
  const rows = range(1000).map((at) => [String(at).padEnd(150)]);
  const inputs = rows.map((row) => bob.actions.quote(row).catch(({ input }) => input));
  expect(await drive(sim, Promise.all(inputs))).toEqual(rows);
});

test('D33c: forged replays leave few results for pages that never return', async () => {
  const call = { name: 'echo', input: 'x'.repeat(30_000), fingerprint: NO_CHANGE };
  const { sim, open, ada, stored } = await usedRoom();
  const tap = new Wiretap(sim);
  await ada.add('second');

  for (const at of range(20)) {
    const from = { id: 'bob', instance: `${instancePrefixOf('bob')}old${at}`, user: 'bob' };
    const calls = [{ ...call, id: 1, from, time: 2 ** 50, isWaiting: true }];
    tap.inject('bob', SERVER_ID, { type: 'replay', ballot: tap.ballotOf('bob'), calls });
    await sim.run(200);
  }

  await open('dan').add('last');
  expect(stored('dan')).toContain('old19');
  expect(stored('dan').length).toBeLessThan(150_000);
});

test('R8: invented callers with long names cannot make a room too large to save', () => {
  const callers = range(8000).map((index) => {
    const instance = String(index).padEnd(500, '\x01');
    return { instance, id: 1, index, time: index, outcomes: [] };
  });

  const table = trimCallers({ ...EMPTY_CALLER_TABLE, callers });
  expect(JSON.stringify(table).length).toBeLessThan(3_000_000);
  expect(lastIdOf(table, callers[0]?.instance as string, 0)).toBeNull();
});

test.each(['ignore', 'touch'] as const)(
  'D33a: a restored server does not run %s() again without its input',
  async (name) => {
    const { sim, open, backUp, ada, ignored } = await usedRoom();
    const restore = backUp();
    // Only the sibling tab hears the answer, so the call is still pending when it is replayed.
    open('ada/2');
    await sim.run(3000);
    const tap = new Wiretap(sim);
    tap.drop = ({ to }) => to === 'ada';
    const outcome = ada.actions[name](LONG, { final: true }).catch(({ code }) => code);
    await sim.run(200);

    tap.drop = ({ message }) => message.type === 'calls';
    restore();
    const server = open(SERVER_ID);
    expect(await drive(sim, outcome)).toBe('interrupted');
    tap.drop = null;
    await ada.add('last');
    expect(ignored).toEqual([LONG]);
    expect([server.value, ada.undone]).toEqual([['ada: first', 'ada: last'], []]);
  },
);

test.each([
  ['claim', 'ada'],
  ['claim', 'ada/2'],
  ['offer', 'ada'],
  ['offer', 'ada/2'],
] as const)('R23a: after the answer to %s() is lost, %s opens with its input', async (name, id) => {
  const { sim, open, ada, bob, server } = await usedRoom();
  const tap = new Wiretap(sim);
  tap.drop = ({ to }) => to === 'ada';
  await drive(sim, bob.actions.claim(LONG));
  void ada.actions[name](LONG).catch(() => undefined);
  await sim.run(1000);

  sim.crash('ada');
  tap.drop = null;
  const page = open(id);
  await sim.run(15_000);
  expect([page.undone, server.value]).toEqual([[LONG], ['ada: first', LONG]]);
});

test('R23a: both tabs get the input of an offline call that the server rejects', async () => {
  const { sim, open, ada, bob } = await usedRoom();
  const sibling = open('ada/2');
  await sim.run(3000);
  sim.net.partition([['ada', 'ada/2']]);
  await drive(sim, Promise.all([ada.actions.claim(LONG), bob.actions.claim(LONG)]));

  await heal(sim);
  expect([ada.undone, sibling.undone]).toEqual([[LONG], [LONG]]);
});
