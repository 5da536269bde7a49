import { expect, test } from 'vitest';
import { edit } from '../../src/features/replicated/value/draft.ts';
import { toJson } from '../../src/features/replicated/value/json.ts';

// biome-ignore lint/suspicious/noExplicitAny: each case has a state of its own.
type Recipe = (draft: any) => unknown;

const limits = { operation: 'test()', label: 'state', maxBytes: 10_000 };
const fingerprintOf = (value: object, recipe: Recipe) =>
  edit(toJson(value, limits), (draft) => void recipe(draft), limits).fingerprint();

const [milk, rent, keys] = ['milk', 'rent', 'keys'].map((text) => ({ text, done: false }));
const task = { id: 'a-long-unique-id', text: 'rent', done: false };
const tick: Recipe = (list) => (list.find(({ text }: typeof task) => text === 'rent').done = true);
const tickFirst: Recipe = (list) => (list[0].done = true);

test.each<[string, object, Recipe]>([
  ['adds a key', { a: { b: 1 } }, (draft) => (draft.a.c = 2)],
  ['adds a key that objects inherit', {}, (draft) => (draft.constructor = 2)],
  ['adds a key to a copy', { a: { b: [1] } }, (draft) => (draft.a = { c: 2, ...draft.a })],
  ['assigns an equal value', { a: { b: [{ c: 1 }] } }, (draft) => (draft.a = { b: [{ c: 1 }] })],
  ['adds items at both ends', [milk, 1], (list) => list.unshift(rent) && list.push(1)],
  ['reorders items', { list: [milk, rent, 3] }, ({ list }) => list.reverse()],
  ['adds an item inside an item', [{ name: 'a', cards: [1] }], (list) => list[0].cards.push(2)],
  [
    'copies every row and adds one',
    { rows: [[1], [2]] },
    (d) => (d.rows = [[0], ...d.rows.map((row: number[]) => [...row])]),
  ],
  ['adds a key to an item', [milk, rent], (list) => (list[1].by = 'ann')],
  [
    'copies every item and adds one',
    { list: [milk, rent] },
    (draft) => (draft.list = [keys, ...draft.list.map((item: object) => ({ ...item }))]),
  ],
])('R34: an edit that %s has no fingerprint', (_, value, recipe) => {
  expect(fingerprintOf(value, recipe)).toBeUndefined();
});

test.each<[string, object, object, Recipe]>([
  ['another key has changed', { a: 1, b: 1 }, { a: 1, b: 2 }, (draft) => (draft.a = draft.b + 5)],
  ['keys have another order', { a: { x: 1, y: 2 } }, { a: { y: 2, x: 1 } }, (d) => delete d.a],
  ['the edited item has moved', [rent, milk], [keys, milk, rent], tick],
  ['the deleted item has moved', ['a', 'b'], ['c', 'b', 'a'], (l) => l.splice(l.indexOf('a'), 1)],
  [
    'another field of an item with a unique id has changed',
    [task],
    [{ ...task, text: '' }],
    tickFirst,
  ],
  [
    'another cell has changed',
    [
      [0, 0],
      [0, 0],
    ],
    [
      [0, 1],
      [1, 0],
    ],
    (rows) => (rows[0][0] = 2),
  ],
  [
    'a column has gained a card',
    [{ name: 'a', cards: [rent] }],
    [{ name: 'a', cards: [milk, rent] }],
    (columns) => tick(columns[0].cards),
  ],
])('R34: there is no conflict if %s', (_, first, second, recipe) => {
  expect(fingerprintOf(first, recipe)).toBeDefined();
  expect(fingerprintOf(second, recipe)).toBe(fingerprintOf(first, recipe));
});

test.each<[string, object, object, Recipe]>([
  ['a counter has changed', { count: 1 }, { count: 2 }, (draft) => (draft.count += 1)],
  ['an added key exists', { sold: {} }, { sold: { a: 'ann' } }, ({ sold }) => (sold.a = 'bob')],
  ['a key is set to undefined', { a: 1 }, { a: 2 }, (draft) => (draft.a = undefined)],
  [
    'another key is deleted',
    { a: 1 },
    { b: 1 },
    (draft) => delete draft[Object.keys(draft)[0] ?? ''],
  ],
  ['an index edits another item', [milk], [rent, milk], tickFirst],
  ['a counter id names another item', [{ ...milk, id: 1 }], [{ ...rent, id: 1 }], tickFirst],
  ['an index deletes another item', [milk, rent], [rent], (list) => list.shift()],
  ['the deleted item has been edited', [task], [{ ...task, text: '' }], (list) => list.pop()],
  ['the deleted item is missing', [milk], [], (list) => list.pop()],
  ['a reset deletes one more copy', { list: [1] }, { list: [1, 1] }, (draft) => (draft.list = [])],
  [
    'a reset moves pieces back',
    { board: ['K', 0, 0] },
    { board: [0, 'K', 0] },
    (draft) => (draft.board = ['K', 0, 0]),
  ],
  ['a cell is taken', [null, null], ['O', null], (cells) => (cells[0] = 'X')],
])('R34: there is a conflict if %s', (_, first, second, recipe) => {
  expect(fingerprintOf(second, recipe)).not.toBe(fingerprintOf(first, recipe));
});
