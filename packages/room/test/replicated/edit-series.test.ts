// The edits of one preview or step share a copy of the value, which they modify in place.
import { afterEach, expect, test, vi } from 'vitest';
import {
  type Editable,
  edit,
  maxSizeOf,
  seal,
  Unsealed,
} from '../../src/replicated/value/draft.ts';
import { fingerprintOf } from '../../src/replicated/value/fingerprint.ts';
import { type Json, sizeOf, toJson } from '../../src/replicated/value/json.ts';
import { RandomEdits } from './random-edits.ts';
import { range } from './story.ts';

// biome-ignore lint/suspicious/noExplicitAny: each case has a state of its own.
type Recipe = (draft: any, at: number) => unknown;

const LIMITS = { operation: 'test()', label: 'state', maxBytes: 1e7 };

afterEach(() => void vi.restoreAllMocks());

function attempt<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}

function editAll(start: object, recipes: Recipe[], limits = LIMITS): Json {
  const step = (value: Editable, recipe: Recipe, at: number) =>
    edit(value, (draft) => void recipe(draft, at), limits).value;
  return seal(recipes.reduce(step, toJson(start, limits)));
}

test('R9, R34: an edit in a series acts as it would on a plain copy, and has the same fingerprint', () => {
  for (const seed of range(400)) {
    const dice = new RandomEdits(`${seed}`);
    const base = toJson(seed % 2 ? [dice.value(4), {}] : { a: dice.value(4), b: [] }, LIMITS);
    const text = JSON.stringify(base);
    const limits = { ...LIMITS, maxBytes: sizeOf(base) + (seed % 3 ? 3000 : 40) };
    let [series, sealed]: [Editable, Json] = [base, base];

    for (const at of range(12)) {
      const name = `${seed}/${at}`;
      const [plain, drafted] = [new RandomEdits(name), new RandomEdits(name)];
      const copy = JSON.parse(JSON.stringify(sealed));
      const expected = attempt(() => plain.act(copy) ?? toJson(copy, limits));
      const edited = attempt(() => edit(series, drafted.act, limits));
      const value = edited && seal(edited.value, base);
      expect([JSON.stringify(value), drafted.seen], name).toEqual([
        JSON.stringify(expected),
        plain.seen,
      ]);
      if (!edited || !value) continue;

      const alone = edit(sealed, new RandomEdits(name).act, limits);
      const changes = [{ path: [], before: sealed, after: seal(alone.value) }];
      expect(edited.fingerprint(), name).toBe(
        seed % 2 ? fingerprintOf(changes) : alone.fingerprint(),
      );
      expect(maxSizeOf(edited.value)).toBeGreaterThanOrEqual(sizeOf(expected));
      // The others are discarded, as after a conflict.
      if (dice.below(6) > 0) [series, sealed] = [edited.value, value];
    }
    expect(JSON.stringify(base)).toBe(text);
  }
});

test('R9: a part that is stored twice changes only where a later edit modifies it', () => {
  const value = editAll({ a: { list: [] } }, [
    ({ a }) => a.list.push(1),
    (draft) => Object.assign(draft, { b: draft.a, c: Object.freeze({ list: draft.a.list }) }),
    ({ a }) => a.list.push(2),
    ({ b }) => b.list.push(3),
  ]);
  expect(value).toEqual({ a: { list: [1, 2] }, b: { list: [1, 3] }, c: { list: [1] } });
});

test('R9: a draft that outlives its action can neither be modified nor stored', () => {
  let kept = { x: 0 };
  const keep: Recipe = ({ a }) => (kept = a);
  expect(() => editAll({ a: {} }, [keep, () => (kept.x = 1)])).toThrow('after it returned');
  expect(() => editAll({ a: {} }, [keep, (draft) => (draft.b = [kept])])).toThrow('earlier action');
});

test('R9: a value that a later edit has replaced cannot be read by mistake', () => {
  const add = (value: Editable) => edit(value, (draft) => (draft as number[]).push(1), LIMITS);
  const first = add(toJson([], LIMITS));
  add(add(first.value).value);
  expect(() => seal(first.value)).toThrow('a later edit');
  expect(first.fingerprint).toThrow('a later edit');
});

test('R9: an edit fails if it exceeds the size limit by one byte', () => {
  const recipes: Recipe[] = [(d) => d.a.push(1), (d) => delete d.b.x, (d) => (d.b.long = 'é')];
  const run = (maxBytes: number) =>
    editAll({ a: [], b: { x: 1 } }, recipes, { ...LIMITS, maxBytes });
  const bytes = sizeOf(run(1000));
  expect(run(bytes)).toEqual({ a: [1], b: { long: 'é' } });
  expect(() => run(bytes - 1)).toThrow('exceeds');
});

const SIZE = 2000;
const record = () => Object.fromEntries(range(SIZE).map((at) => [`card${at}`, { x: at + 1 }]));
const list = () => Object.values(record());

test.each<[string, () => object, Recipe]>([
  ['adds a key', record, (cards, at) => (cards[`new${at}`] = {})],
  ['edits a property', record, (cards, at) => (cards[`card${at}`].x = 0)],
  ['deletes a key', record, (cards, at) => delete cards[`card${at}`]],
  ['unsets a key', record, (cards, at) => (cards[`card${at}`] = undefined)],
  ['overflows the state', record, (cards) => (cards.card0.text = 'x'.repeat(15_000))],
  ['adds to a nested record', () => ({ a: { b: record() } }), ({ a }, at) => (a.b[at] = 1)],
  ['appends an item', list, (items, at) => items.push({ at })],
  ['edits an item', list, (items, at) => (items[at].x = 0)],
  ['appends to a list in a list', () => [{ id: 'a', all: list() }], ([a]) => a.all.push(1)],
  ['adds to a record in a list', () => [{ id: 'a', all: record() }], ([a], at) => (a.all[at] = 1)],
])('R22c: an edit that %s does no work for the other entries', (_, create, recipe) => {
  const limits = { ...LIMITS, maxBytes: 50_000 };
  let value: Editable = toJson(create(), limits);
  const run = (at: number) => {
    const edited = attempt(() => edit(value, (draft) => void recipe(draft, at), limits));
    edited?.fingerprint();
    value = edited?.value ?? value;
  };
  // The first edits copy the path to their change.
  for (const at of range(3)) run(at);

  const meter = meterEntries(value instanceof Unsealed ? value.open().root : value);
  for (const at of range(50)) run(3 + at);
  expect(meter.count()).toBe(0);
});

/** Counts how often a wide container is listed, and the reads of an entry that no edit is near. */
function meterEntries(root: Json) {
  let reads = 0;
  const watch = (container: object): void => {
    const entries = Object.entries(container);
    const [key, child] = entries[SIZE / 2] ?? [];
    const get = () => {
      reads += 1;
      return child;
    };
    // A state that no edit has changed is still frozen, and refuses the getter.
    if (key) Reflect.defineProperty(container, key, { get });
    else for (const [, each] of entries) if (typeof each === 'object') watch(each);
  };
  watch(root as object);

  const { results } = vi.spyOn(Object, 'keys').mock;
  return { count: () => reads + results.filter(({ value }) => value?.length > SIZE / 2).length };
}
