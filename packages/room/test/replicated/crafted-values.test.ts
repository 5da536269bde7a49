import { afterEach, expect, test, vi } from 'vitest';
import { pack } from '../../src/replicated/transfer/packing.ts';
import { diff } from '../../src/replicated/value/diff.ts';
import { fingerprintOf } from '../../src/replicated/value/fingerprint.ts';
import { isGrid } from '../../src/replicated/value/items.ts';
import { range } from './story.ts';

afterEach(() => void vi.restoreAllMocks());

test('R39b: no table is keyed by large numbers, whose hashes an attacker could make collide', () => {
  const numbers = range(2000).map((at) => 1e6 + at);
  const others = numbers.map((number) => 2 * number).slice(1);
  const bytes = new TextEncoder().encode(numbers.join());
  const keys: unknown[] = [];
  const [{ set }, { add }] = [Map.prototype, Set.prototype];
  Map.prototype.set = function (key, value) {
    keys.push(key);
    return set.call(this, key, value);
  };
  Set.prototype.add = function (key) {
    keys.push(key);
    return add.call(this, key);
  };
  try {
    diff(numbers, others);
    fingerprintOf(numbers, others, [[]]);
    pack(bytes, [bytes]);
  } finally {
    Map.prototype.set = set;
    Set.prototype.add = add;
  }
  expect(keys.length).toBeGreaterThan(2000);
  expect(keys.filter((key) => typeof key === 'number' && Math.abs(key) >= 1e6).length).toBe(0);
});

test('R39b: a list that nearly is a grid for many blanks is read only a few times', () => {
  const blanks = range(256).map((at) => `blank${at}`);
  const rows = [
    ...blanks.map((blank) => range(20).map((at) => (at < 2 ? blank : 1))),
    ...blanks.map((blank) => range(19).map(() => blank)),
  ];
  let reads = 0;
  const count = (target: object, key: string) => {
    reads += 1;
    return Reflect.get(target, key);
  };
  expect(isGrid(rows.map((row) => new Proxy(row, { get: count }) as typeof row))).toBe(false);
  expect(reads).toBeLessThan(10 * rows.flat().length);
});

test('R39b: a long key is not hashed again for each value below it', () => {
  const key = 'k'.repeat(5000);
  const fields = (value: number) => Object.fromEntries(range(100).map((at) => [`f${at}`, value]));
  const item = (changed: number) => ({ [key]: { ...fields(1), changed } });
  const paths = Object.keys(fields(1)).map((field) => [key, field]);
  // The hash calls `Math.imul()` once per character, so counting those calls measures the work.
  const multiply = vi.spyOn(Math, 'imul');
  fingerprintOf([item(1)], [item(2)], [[]]);
  fingerprintOf({ [key]: fields(1) }, { [key]: fields(2) }, paths);
  expect(multiply.mock.calls.length).toBeLessThan(10 * key.length);
});
