import { expect, test } from 'vitest';
import { edit } from '../../src/replicated/value/draft.ts';
import { toJson } from '../../src/replicated/value/json.ts';

// biome-ignore lint/suspicious/noExplicitAny: each case has a state of its own.
type Recipe = (draft: any) => unknown;

const limits = { operation: 'test()', label: 'state', maxBytes: 10_000 };
const fingerprintOf = (value: object, recipe: Recipe) =>
  edit(toJson(value, limits), (draft) => void recipe(draft), limits).fingerprint();

const [milk, rent, keys] = ['milk', 'rent', 'keys'].map((text) => ({ text, done: false }));
const task = { id: 'a-long-unique-id', text: 'rent', done: false };
const tick: Recipe = (list) => (list.find(({ text }: typeof task) => text === 'rent').done = true);
const tickFirst: Recipe = (list) => (list[0].done = true);
const addCard: Recipe = (columns) => columns[0].cards.push('new');
const setQuantity: Recipe = (rows) => (rows[0][1] = 5);
const clear: Recipe = (cells) => cells.fill(null);

const column = (name: string, ...cards: string[]) => ({ name, cards });
const lines = (...names: string[]) =>
  names.map((name) => ({ product: { name, quantity: 1 }, done: false }));
const tuples = (...names: unknown[]) => names.map((name) => [name, 1]);
const tagged = (...tags: string[]) => tags.map((tag) => ({ kind: 'note', tags: [tag, 'x'] }));
const squares = (text: string) => [...text].map((piece) => ({ piece }));
/** Rows are separated by spaces, and `_` is `null`. */
const grid = (text: string) =>
  text.split(' ').map((row) => [...row].map((cell) => (cell === '_' ? null : cell)));

test.each<[string, object, Recipe]>([
  ['adds a key', { a: { b: 1 } }, (draft) => (draft.a.c = 2)],
  ['adds a key that objects inherit', {}, (draft) => (draft.constructor = 2)],
  ['adds a key to a copy', { a: { b: [1] } }, (draft) => (draft.a = { c: 2, ...draft.a })],
  ['assigns an equal value', { a: { b: [{ c: 1 }] } }, (draft) => (draft.a = { b: [{ c: 1 }] })],
  ['adds items at both ends', [milk, 1], (list) => list.unshift(rent) && list.push(1)],
  ['reorders a whole list', { list: [milk, rent, keys, 3] }, ({ list }) => list.reverse()],
  [
    'copies every row and adds one',
    { rows: [[1], [2]] },
    (d) => (d.rows = [[0], ...d.rows.map((row: number[]) => [...row])]),
  ],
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

test.each<[string, object, object, Recipe]>([
  ['both add to a column', [column('a')], [column('a', 'x'), column('b')], addCard],
  ['both add to a bare column', grid('a b'), grid('ax by'), (rows) => rows[0].push('z')],
  [
    'both add keys inside an item',
    [{ name: 'a', votes: {} }],
    [{ name: 'a', votes: { ann: 1 } }],
    ([poll]) => (poll.votes.bob = 1),
  ],
  ['an item that gains a key has moved', [rent], [milk, rent], (l) => (l.at(-1).by = 'ann')],
  ['a nested item has moved', lines('a'), lines('b', 'a'), (l) => (l.at(-1).done = true)],
  [
    'an item that is edited inside has moved',
    lines('a'),
    lines('b', 'a'),
    (l) => l.at(-1).product.quantity++,
  ],
  [
    'a record of cards has grown',
    [{ name: 'a', cards: { rent } }],
    [{ name: 'a', cards: { rent, milk } }],
    ([{ cards }]) => (cards.rent.done = true),
  ],
  ['a tuple has moved', tuples('a'), tuples('b', 'a'), (rows) => (rows.at(-1)[1] = 5)],
  ['a renamed item has moved', [milk, rent], [keys, milk, rent], (l) => (l.at(-1).text = 'tax')],
  ['a game has gone on', grid('X__ ___ ___'), grid('X_O _X_ ___'), (rows) => (rows[0][1] = 'O')],
  ['the other cells are taken', [null, null, null], [null, 'X', 'O'], (row) => (row[0] = 'X')],
  ['another square is taken', squares('...'), squares('..O'), ([first]) => (first.piece = 'X')],
  ['an item is moved one step, and then two', [...'ab'], [...'xab'], (l) => l.unshift(l.pop())],
  ['a nearly sorted list has grown', [...'bac'], [...'bacA'], (list) => list.sort()],
  ['another pixel is painted', grid('... ...'), grid('..b ...'), (rows) => (rows[0][0] = 'r')],
  [
    'another seat in the row is taken',
    ['...', '...'].map(squares),
    ['..b', '...'].map(squares),
    (rows) => (rows[0][0].piece = 'a'),
  ],
  [
    'a bare column has gained a card',
    [[task], []],
    [[task, { id: 'another-long-id' }], []],
    (rows) => tickFirst(rows[0]),
  ],
  ['a moved item passes more items', [...'abc'], [...'xabc'], (l) => l.unshift(l.pop())],
  ['deleted items have been reordered', [milk, rent], [rent, milk], (list) => list.splice(0)],
])('R34c, R34d: there is no conflict if %s', (_, first, second, recipe) => {
  expect(fingerprintOf(second, recipe)).toBe(fingerprintOf(first, recipe));
});

test.each<[string, object, object, Recipe]>([
  ['an item with other nested data', lines('a'), lines('b', 'a'), tickFirst],
  ['other data beside the edit', lines('a'), lines('b'), ([line]) => line.product.quantity++],
  ['another tuple', tuples('a'), tuples('b', 'a'), setQuantity],
  ['another tuple of numbers', tuples(1, 2), tuples(2, 1), setQuantity],
  ['another point', [0, 1, 2].map((x) => [x, 0]), [2, 1, 0].map((x) => [x, 0]), setQuantity],
  ['another repeated tuple', tuples(...'aabb'), tuples(...'bbaa'), setQuantity],
  ['another tuple with empty cells', grid('a__ b__'), grid('b__ a__'), setQuantity],
  [
    'another nested tuple',
    [{ done: false, pair: ['a', 1] }],
    [{ done: false, pair: ['b', 1] }],
    ([line]) => line.pair[1]++,
  ],
  ['a look-alike to delete from', tagged('a', 'b'), tagged('b', 'a'), ([x]) => x.tags.pop()],
  ['a look-alike to add to', tagged('a', 'b'), tagged('b', 'a'), ([x]) => x.tags.push('y')],
  ['another column to add to', [column('a')], [column('b'), column('a')], addCard],
  ['another bare column to add to', grid('a'), grid('b a'), (rows) => rows[0].push('z')],
  ['another item to add a key to', [milk], [rent, milk], (list) => (list[0].by = 'ann')],
])('R34c: there is a conflict if an index finds %s', (_, first, second, recipe) => {
  expect(fingerprintOf(second, recipe)).not.toBe(fingerprintOf(first, recipe));
});

test.each<[string, object, object, Recipe]>([
  ['along a row', ['K', null, null], [null, 'K', null], clear],
  ['to the only empty cell', ['K', null], [null, 'K'], clear],
  ['on a full board', ['K', 'Q'], ['Q', 'K'], clear],
  ['with its unique id', [task, null], [null, task], clear],
  ['to an identical row', grid('K_ __'), grid('__ K_'), (rows) => rows.map(clear)],
  [
    'among dots',
    grid('K. ..'),
    grid('.. K.'),
    (rows) => rows.map((row: string[]) => row.fill('.')),
  ],
  ['among objects', squares('K..'), squares('.K.'), (row) => row.fill({ piece: '.' })],
  ['further', squares('.K.'), squares('..K'), (row) => row.splice(0, 3, ...squares('K..'))],
  ['in a row that is deleted', ['K', null], [null, 'K'], (row) => row.splice(0)],
  ['between rows that are deleted', grid('K_ __'), grid('__ K_'), (rows) => rows.splice(0)],
])('R34d: a reset is a conflict if a piece has moved %s', (_, first, second, recipe) => {
  expect(fingerprintOf(second, recipe)).not.toBe(fingerprintOf(first, recipe));
});

test('R34d: there is a conflict if a board has gained a row', () => {
  const [first, second] = [grid('___ ___'), grid('___ ___ ___')];
  expect(fingerprintOf(second, setQuantity)).not.toBe(fingerprintOf(first, setQuantity));
});
