// biome-ignore-all lint/suspicious/noExplicitAny: these applications check nothing, which types would prevent
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, MODES, type Mode, room, simulateMode } from './room.ts';

const INITIAL = {
  count: 0,
  sold: {},
  votes: {},
  answers: {},
  cards: { a: { title: 'A' } },
  rows: [[null], [null]],
  board: [null, null, null],
};

const NAIVE: Record<string, (draft: any, input: any[]) => unknown> = {
  buy(draft, [seat, user]) {
    draft.sold[seat] = user;
  },
  refund: (draft, [seat]) => delete draft.sold[seat],
  vote(draft, [word, user]) {
    draft.votes[word] ??= {};
    draft.votes[word][user] = true;
  },
  unvote: (draft, [word, user]) => delete draft.votes[word]?.[user],
  edit: (draft, [id, field, value]) =>
    void Object.assign(draft.cards[id] ?? {}, { [field]: value }),
  setPath(draft, [one, two, three]) {
    const parent = draft.cards[one]?.[two];
    if (Object(parent) === parent) parent[three] = { isAdmin: true };
  },
  editRow: (draft, [row, field, value]) =>
    void Object.assign(draft.rows[row] ?? {}, { [field]: value }),
  clearCell: (draft, [row, column]) => delete draft.rows[row]?.[column],
  markCell(draft, [row, column, field]) {
    const cell = draft.rows[row]?.[column];
    if (Object(cell) === cell) cell[field] = 'x';
  },
  play({ board }, [cell]) {
    board[cell] = 'x';
    return board.filter(Boolean).length;
  },
  clear: (draft, [cell]) => delete draft.board[cell],
  resize(draft, [size]) {
    draft.board.length = size;
  },
  paint(draft, [row, column]) {
    if (draft.rows.map(Boolean)[row]) draft.rows[row][column] = 'x';
  },
  answer(draft, [question]) {
    draft.answers.ada = [];
    draft.answers.ada[question] = 'yes';
  },
};
const actions = {
  ...NAIVE,
  count: (draft: any) => ++draft.count,
  later: (_: unknown, input: unknown, call: ActionContext) => call.after(10, 'vote', input),
  inReplay: (draft: any, input: any[], call: ActionContext) =>
    NAIVE['vote']?.(draft, call.isReplay ? input : ['tea', 'ada']),
  inspect: ({ cards, board }: any) => [
    // biome-ignore lint/suspicious/noPrototypeBuiltins: applications do this
    cards.hasOwnProperty('a'),
    cards.constructor === Object,
    board.slice().constructor === board.constructor,
    board.concat.apply(board, [1]).length === 4,
    `${cards}` === '[object Object]',
    Object.values(cards).indexOf(cards.a) === 0,
    inspect([cards, board]) === inspect([INITIAL.cards, INITIAL.board]),
  ],
};

async function open(mode: Mode = 'devices') {
  const sim = simulateMode(mode);
  const states: any[] = sim.ids.map((id) => replicated(sim.node(id), 'app', INITIAL, { actions }));
  await drive(sim, Promise.all(states.map((state) => state.ready())));
  await sim.run(3000);
  return { sim, states, guest: states[2] };
}

const INHERITED = Object.getOwnPropertyNames(Object.prototype);
const BUILT_INS: object[] = [
  ...[Object, Array, Function].flatMap((each) => [each, each.prototype]),
  ...INHERITED.flatMap((key) => Reflect.get(Object.prototype, key) ?? []),
  Object.keys,
  Array.prototype.slice,
  Function.prototype.call,
];
const readBuiltIns = () =>
  BUILT_INS.flatMap((each) => [
    Reflect.getPrototypeOf(each),
    ...Object.getOwnPropertyNames(each)
      .sort()
      .flatMap((key) => [key, Reflect.getOwnPropertyDescriptor(each, key)?.value]),
  ]);
const PRISTINE = readBuiltIns();
function expectPristine(): void {
  const now = readBuiltIns();
  expect(now.length === PRISTINE.length && now.every((each, at) => each === PRISTINE[at])).toBe(
    true,
  );
}

test.each([
  ['buy', ['__proto__', 'ada']],
  ['vote', ['__proto__', 'ada']],
  ['vote', ['constructor', 'ada']],
  ['vote', ['toString', 'call']],
  ['unvote', ['constructor', 'keys']],
  ['edit', ['constructor', 'keys', 'x']],
  ['edit', ['constructor', '__proto__', null]],
  ['setPath', ['constructor', 'prototype', 'get']],
  ['setPath', ['valueOf', '__proto__', 'call']],
  ['edit', ['constructor', 'name', 'x']],
  ['paint', ['constructor', 'isArray']],
  ['editRow', ['slice', 'call', 'x']],
  ['editRow', ['slice', '__proto__', null]],
  ['clearCell', ['slice', 'name']],
  ['markCell', ['slice', '__proto__', 'call']],
  ['markCell', ['push', 'call', 'apply']],
  ['play', [1e9]],
  ['play', ['4294967294']],
  ['play', [50]],
  ['play', [-1]],
  ['play', [0.5]],
  ['play', ['length']],
  ['resize', [1e9]],
  ['answer', [1e9]],
])('R9a, R9b: %s(%j) only rejects, and is ignored by the preview', async (name, input) => {
  const { sim, guest } = await open();
  const call = guest.actions[name](input);
  expect(guest.preview).toEqual(INITIAL);
  const message = expect.stringContaining(`app.${name}()`);
  await expect(drive(sim, call)).rejects.toMatchObject({ code: 'invalid-value', message });
  expectPristine();
  await drive(sim, guest.actions.count());
  expect(guest.value).toEqual({ ...INITIAL, count: 1 });
});

test('R9a: actions and libraries can still use inherited methods and constructors', async () => {
  const { sim, guest } = await open();
  expect(await drive(sim, guest.actions.inspect())).toEqual(Array(7).fill(true));
  await drive(sim, guest.actions.buy(['constructor', 'ada']));
  expect(Object.entries(guest.value.sold)).toEqual([['constructor', 'ada']]);
});

test.each(['__proto__', 'constructor'])('R9a: %s fails in a timer and in a replay', async (key) => {
  const { sim, states, guest } = await open();
  const seen: string[] = [];
  for (const id of sim.ids) sim.node(id).addEventListener('fault', ({ code }) => seen.push(code));
  guest.addEventListener('rollback', ({ calls }: any) => seen.push(calls[0].error.code));
  await drive(sim, guest.actions.later([key, 'ada']));
  await sim.run(1000);
  sim.net.partition([['n3']]);
  await sim.run(40_000);
  await drive(sim, guest.actions.inReplay([key, 'ada']));
  await drive(sim, states[0].actions.count());
  sim.net.heal();
  await sim.run(30_000);
  expect(seen).toEqual(['timer-failed', 'invalid-value']);
  expectPristine();
});

test.each(fixedSeeds(8))('R9a, R9b: no input harms a naive member (seed %i)', async (seed) => {
  const word = fc.oneof(
    fc.constantFrom('__proto__', 'constructor', 'prototype', 'a', 0),
    fc.constantFrom(...INHERITED, 'call', 'assign', 'isArray', 'get', 'then', 'toJSON', 'name', ''),
    fc.constantFrom<unknown>(1, 3, -1, 0.5, 1e6, 1e9, '1000000000', 2 ** 32, 1e308, null, [
      '__proto__',
    ]),
  );
  const call = fc.tuple(fc.constantFrom(...Object.keys(NAIVE)), fc.tuple(word, word, word));
  const property = fc.property(fc.array(call, { minLength: 20 }), async (calls) => {
    const { sim, states, guest } = await open();
    for (const [name, input] of calls) {
      const before = guest.value;
      const result = guest.actions[name](input);
      const { preview } = guest;
      await drive(sim, result).catch((error) => {
        // A TypeError is the action's own, as when it sets a property of a string.
        expect(['invalid-value', 'TypeError']).toContain(error.code ?? error.name);
        expect(guest.value).toBe(before);
      });
      expect(JSON.stringify(preview)).toBe(JSON.stringify(guest.value));
      expectPristine();
    }
    expect(await drive(sim, guest.actions.count())).toBe(1);
    await sim.run(1000);
    expect(new Set(states.map(({ value }) => JSON.stringify(value))).size).toBe(1);
  });
  await fc.assert(property, { seed, numRuns: 5 });
});

/** Makes a call, and ends each leader in turn just before the call reaches it. */
async function loseLeaders(mode: Mode, count: number, end: 'pause' | 'leave') {
  const { sim, list } = await room(mode, { nodes: 5 });
  const caller = sim.node('n5');
  caller.leadership.setCandidacy(false);
  const endLeader = () => {
    const id = caller.leadership.current?.id as string;
    if (end === 'pause') sim.pause(id);
    else void sim.node(id).leave();
    return id;
  };
  let lost = endLeader();
  const call = list('n5').actions.add('item', { timeoutMs: 120_000 });
  let remaining = count - 1;
  list('n5').addEventListener('change', () => {
    const isServed = list('n5').status !== 'connecting' && caller.leadership.current?.id !== lost;
    if (isServed && remaining-- > 0) lost = endLeader();
  });
  return { sim, list: list('n5'), call: drive(sim, call, 120_000) };
}

const FAILOVER_MODES = MODES.filter((mode) => mode !== 'quorum');

test.each(FAILOVER_MODES)(
  'R7a: a call is not passed on after two hosts have hung (%s)',
  async (mode) => {
    const { sim, list, call } = await loseLeaders(mode, 2, 'pause');
    const message = expect.stringContaining('list.add() was not sent again');
    await expect(call).rejects.toMatchObject({ code: 'interrupted', message });
    await drive(sim, list.actions.add('next'));
    expect(list.value).toEqual(['next']);
  },
);

test.each(FAILOVER_MODES)(
  'R7a: a call survives one hang, or three hosts that leave (%s)',
  async (mode) => {
    expect(await (await loseLeaders(mode, 1, 'pause')).call).toBe(1);
    expect(await (await loseLeaders(mode, 3, 'leave')).call).toBe(1);
  },
);
