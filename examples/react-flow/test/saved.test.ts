import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { definition } from '../definition.ts';
import { restore } from '../deletion.ts';
import { contentOf, sample } from '../model.ts';
import { explainRefusal } from '../refusal.ts';
import { savedList } from '../saved-list.ts';
import { isContent, isRefusedCall } from '../validate.ts';

const stored = new Map<string, string>();
const storage = {
  getItem: (key: string) => stored.get(key) ?? null,
  setItem: (key: string, value: string) => void stored.set(key, value),
  removeItem: (key: string) => void stored.delete(key),
};
const open = () => savedList<string>('list', (item) => typeof item === 'string');
const deny = (): never => {
  throw new DOMException('Access is denied.', 'SecurityError');
};

beforeEach(() => {
  stored.clear();
  vi.stubGlobal('localStorage', storage);
});
afterEach(() => void vi.unstubAllGlobals());

test('two tabs keep each other’s items, and an empty list leaves nothing in storage', () => {
  const [first, second] = [open(), open()];
  first.update((all) => [...all, 'a']);
  second.update((all) => [...all, 'b']);
  expect([first.get(), open().get()]).toEqual(Array(2).fill(['a', 'b']));

  first.update(() => []);
  expect([second.get(), stored.size]).toEqual([[], 0]);
});

test.each([
  ['{', []],
  ['null', []],
  ['{"length":1}', []],
  ['[null,"a",7]', ['a']],
])('a list that is stored as %s still works', (json, valid) => {
  stored.set('list', json);
  const list = open();
  // React would render forever if each read returned a new array.
  expect(list.get()).toBe(list.get());
  list.update((all) => [...all, 'b']);
  expect(open().get()).toEqual([...valid, 'b']);
});

test.each([
  ['full', { ...storage, setItem: deny }],
  ['blocked', { getItem: deny, setItem: deny, removeItem: deny }],
])('if storage is %s, the page keeps its items', (_, broken) => {
  vi.stubGlobal('localStorage', broken);
  const list = open();
  for (const item of ['a', 'b']) list.update((all) => [...all, item]);
  expect(list.get()).toEqual(['a', 'b']);
});

/** Returns copies of a value, in each of which one part is missing or has the wrong type. */
function damage(value: unknown): unknown[] {
  const fields = typeof value === 'object' ? Object.entries(value ?? {}) : [];
  const copies = fields.flatMap(([key, field]) =>
    damage(field).map((damaged) => ({ ...Object(value), [key]: damaged })),
  );
  return [undefined, null, true, ...copies];
}

const deletion = contentOf(sample, ['design']);

test.each([
  ['rename', { id: 'gone', title: 'New', was: 'Old', position: { x: 1, y: 2 } }],
  ['move', { design: { x: 1, y: 2, after: '' } }],
  ['connect', { source: 'design', target: 'idea', seen: deletion.cards }],
  ['remove', deletion],
  ['remove', ['design']],
  ['', null],
])('a stored refusal of "%s" is skipped, or can be shown, however it is damaged', (name, input) => {
  const call = { name, input, fate: 'rejected' as const, error: { message: 'Why.' } };
  expect(isRefusedCall(call)).toBe(true);
  for (const kept of damage(call).filter(isRefusedCall)) {
    expect(explainRefusal(kept as typeof call, sample).text).toMatch(/Why\.$/);
  }
});

test('a damaged deletion is skipped', () => {
  expect([deletion, ...damage(deletion)].filter(isContent)).toEqual([deletion]);
});

test('a refused title names the one that it would replace now', () => {
  const error = new Error('Someone has named the card “Older”.');
  const call = { name: 'rename', input: { id: 'launch', title: 'Mine' }, error };
  expect(explainRefusal({ ...call, fate: 'rejected' }, sample).text).toMatch(/is now “Launch”\.$/);
});

test.each([
  ['beside another returns to its place', 100, 260],
  ['behind another moves below it', 130, 332],
])('a restored card %s', (_, x, y) => {
  const state = { ...structuredClone(sample), isSeeded: true };
  const add = (card) => definition.actions.add(state, card, { id: 'call' });
  restore({ cards: { old: { title: 'Old', position: { x, y: 260 } } }, edges: {} }, state, { add });
  expect(state.cards.old.position).toEqual({ x, y });
});
