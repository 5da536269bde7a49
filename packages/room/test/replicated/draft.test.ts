import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Editable, edit, maxSizeOf, seal } from '../../src/replicated/value/draft.ts';
import { runGuarded } from '../../src/replicated/value/guard.ts';
import { type Json, sizeOf, toJson } from '../../src/replicated/value/json.ts';

type Container = Record<string, unknown>;

const limits = { operation: 'test()', label: 'state', maxBytes: 400 };
const INITIAL = { a: { a: { a: 1, b: [] }, b: 2 }, b: [{ a: 1 }, { a: [2] }, 3], 1: {} };

const key = fc.constantFrom('a', 'b', '0', '1');
const path = fc.array(key, { maxLength: 3 });
const value = fc.constantFrom<unknown>(
  1,
  -0,
  'x'.repeat(90),
  { a: { b: 1 } },
  [1],
  [],
  undefined,
  NaN,
);

/** Returns the last container on a path. */
function follow(root: unknown, keys: readonly string[]): Container {
  let container = root as Container;
  for (const each of keys)
    if (Object(container[each]) === container[each]) container = container[each] as Container;
  return container;
}

const OPERATIONS = {
  set(target: Container, name: string, next: unknown) {
    if (Array.isArray(target)) target.push(structuredClone(next));
    else target[name] = structuredClone(next);
  },
  setAndRestore(target: Container, name: string, next: unknown) {
    const old = target[name];
    if (old === undefined) return;
    target[name] = structuredClone(next);
    target[name] = old;
  },
  remove(target: Container, name: string) {
    if (Array.isArray(target)) target.shift();
    else delete target[name];
  },
  move(target: Container, name: string) {
    if (Array.isArray(target)) return void target.reverse();
    const moved = target[name];
    delete target[name];
    target['b'] = moved;
  },
  wrap(target: Container, name: string) {
    if (target[name] !== undefined) target[name] = { a: target[name] };
  },
  takeOutAndEdit(target: Container, name: string) {
    const item = Array.isArray(target) ? target.shift() : target[name];
    if (item === undefined) return;
    if (Array.isArray(target)) target.push(item);
    else Object.assign(target, { [name]: 0, b: item });
    if (typeof item === 'object') OPERATIONS.set(item, 'a', 7);
  },
  copy(target: Container, name: string) {
    const old = target[name];
    if (Array.isArray(old)) target[name] = old.filter((item) => item !== old[0]);
    else if (typeof old === 'object') target[name] = { ...old };
  },
  fail() {
    throw new Error('refused');
  },
};
const name = fc.constantFrom(...(Object.keys(OPERATIONS) as (keyof typeof OPERATIONS)[]));
const recipe = fc.array(fc.tuple(name, path, key, value), { minLength: 1, maxLength: 4 });

function isDeeplyFrozen(json: Json): boolean {
  return (
    typeof json !== 'object' ||
    json === null ||
    (Object.isFrozen(json) && Object.values(json).every(isDeeplyFrozen))
  );
}

/** Returns the error's message, or `null`. */
function failureOf(act: () => void): string | null {
  try {
    act();
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

test('R9: edits that are sealed together behave as if each were copied and validated alone', async () => {
  const property = fc.property(fc.array(recipe, { maxLength: 6, size: 'max' }), (recipes) => {
    const base = toJson(INITIAL, limits);
    let actual: Editable = base;
    let expected = base;
    for (const operations of recipes) {
      const apply = (draft: unknown) => {
        for (const [type, keys, ...rest] of operations)
          OPERATIONS[type](follow(draft, keys), ...rest);
      };
      const failure = failureOf(() => {
        const copy = JSON.parse(JSON.stringify(expected));
        apply(copy);
        expected = toJson(copy, limits);
      });
      const actualFailure = failureOf(() => {
        actual = edit(actual, (draft) => runGuarded(draft, limits, apply), limits).value;
      });
      expect(actualFailure === null).toBe(failure === null);
      expect(maxSizeOf(actual)).toBeGreaterThanOrEqual(sizeOf(expected));
    }
    const sealed = seal(actual, base);
    expect(sealed).toStrictEqual(expected);
    expect([sizeOf(sealed), isDeeplyFrozen(sealed)]).toEqual([sizeOf(expected), true]);
    expect(base).toEqual(INITIAL);
  });
  await fc.assert(property, { seed: 1, numRuns: 1500 });
});

test('R9: an assigned object cannot be changed afterward, by its owner or by a later edit', () => {
  const assigned = { x: 1 };
  const { value: first } = edit(
    toJson({}, limits),
    (draft) => void Object.assign(draft as object, { a: assigned }),
    limits,
  );
  const second = edit(first, (draft) => void Object.assign(follow(draft, ['a']), { y: 2 }), limits);
  expect(assigned).toEqual({ x: 1 });
  assigned.x = NaN;
  expect(seal(second.value)).toEqual({ a: { x: 1, y: 2 } });
});

test('R9: an object without a prototype, as from Object.groupBy(), can hold parts of the draft', () => {
  const recipe = (draft: unknown) => {
    const root = draft as Container;
    root['groups'] = Object.assign(Object.create(null), { all: [root['a']] });
  };
  const edited = edit(toJson({ a: { x: 1 } }, limits), recipe, limits);
  expect(seal(edited.value)).toStrictEqual({ a: { x: 1 }, groups: { all: [{ x: 1 }] } });
});
