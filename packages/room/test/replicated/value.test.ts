import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { diff } from '../../src/replicated/value/diff.ts';
import { type Json, sizeOf, toJson } from '../../src/replicated/value/json.ts';
import { applyPatch, type Patch } from '../../src/replicated/value/patch.ts';
import { range } from './story.ts';

const RUNS = { seed: 1, numRuns: 1000 };
const convert = (value: unknown, maxBytes = Infinity) =>
  toJson(value, { operation: 'test()', label: 'value', maxBytes });
const bytesOf = (value: unknown) => Buffer.byteLength(JSON.stringify(value));

// Small alphabets make two values overlap. Keys include the edges of integer ordering.
const key = fc.constantFrom(
  ...['a', 'b', 'é', '', '0', '1', '10', '01', '-1', '4294967294', '4294967295'],
  ...['length', 'constructor', 'toJSON'],
);
const objectOf = (child: fc.Arbitrary<unknown>) =>
  fc.array(fc.tuple(key, child)).map((entries) => Object.fromEntries(entries));
const treeOf = (leaf: fc.Arbitrary<unknown>, depth = 2): fc.Arbitrary<unknown> => {
  if (depth === 0) return leaf;
  const child = treeOf(leaf, depth - 1);
  return fc.oneof(leaf, fc.array(child), objectOf(child));
};
const anyJson = treeOf(
  fc.oneof(
    fc.constantFrom(null, true, false, '\ud800', '\u007f', 'a\n', '"\\'),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.string({ unit: 'binary' }),
    fc.string(),
  ),
);
const rows = convert(range(1000).map((id) => ({ id, text: `row ${id}` }))) as readonly Json[];

function isDeeplyFrozen(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return true;
  return Object.isFrozen(value) && Object.values(value).every(isDeeplyFrozen);
}

function roundTrip(before: Json, after: Json): Patch {
  const patch = convert(JSON.parse(JSON.stringify(diff(before, after)))) as Patch;
  const patched = applyPatch(before, patch);
  expect(JSON.stringify(patched)).toBe(JSON.stringify(after));
  expect(isDeeplyFrozen(patched)).toBe(true);
  expect(sizeOf(patched)).toBe(bytesOf(after));
  return patch;
}

describe('diff() and applyPatch()', () => {
  test.each<[string, fc.Arbitrary<unknown>]>([
    ['trees', treeOf(fc.nat(2))],
    ['objects', objectOf(fc.nat(1))],
    ['arrays with duplicates', fc.array(fc.nat(8), { maxLength: 40, size: 'max' })],
    ['arrays with shared items', fc.shuffledSubarray(rows.slice(0, 30))],
  ])('reproduce %s exactly, including key order', async (_, arbitrary) => {
    const values = arbitrary.map((value) => convert(value));
    await fc.assert(
      fc.property(values, values, (before, after) => void roundTrip(before, after)),
      RUNS,
    );
  });

  test('produce a small patch for a queue of repeating values', async () => {
    const samples = await fc.sample(fc.noBias(fc.nat(9)), RUNS);
    const window = fc
      .tuple(fc.nat(20), fc.nat(20))
      .map(([a, b]) => convert(samples.slice(a, -1 - b)));
    const property = fc.property(window, window, (a, b) => bytesOf(roundTrip(a, b)) < 150);
    await fc.assert(property, { ...RUNS, numRuns: 100 });
  });

  test('keep the identity of unchanged parts', () => {
    const before = convert({ rows, count: 0 });
    const after = applyPatch(before, diff(before, convert({ rows, count: 1 })));
    expect((after as { rows: Json }).rows).toBe(rows);
  });

  test('insert more items than a function can take as arguments', () => {
    roundTrip(convert(['a', 'z']), convert(['a', ...range(200_000), 'z']));
  });

  test('R18: a hostile path either throws a TypeError or yields plain JSON', async () => {
    const before = convert({ a: [{ a: 1 }] });
    const index = fc.constantFrom(0, 1, 2, -1, 0.5, 2 ** 32);
    const name = fc.constantFrom('a', '0', '__proto__', 'constructor', 'prototype', 'length');
    const path = fc.array(fc.oneof(fc.constant('a'), name, index), { maxLength: 3 });
    const splices = fc.array(fc.tuple(index, index, fc.constantFrom<Json>([1], 1)), {
      maxLength: 2,
    });
    const change = fc.oneof(
      fc.constantFrom<Json>(5, [], ['set'], ['set', { a: 1 }], ['append', 1], ['delete']),
      fc.record({ splice: fc.oneof(splices, index, fc.array(index)) }),
    );
    const property = fc.property(path, change, (keys, leaf) => {
      const patch = keys.reduceRight<Json>((inner, key) => ({ [key]: inner }), leaf);
      let after: Json;
      try {
        after = applyPatch(before, patch);
      } catch (error) {
        return error instanceof TypeError;
      }
      expect(after).toEqual(JSON.parse(JSON.stringify(convert(after))));
      return !('a' in []);
    });
    await fc.assert(property, { ...RUNS, numRuns: 5000 });
  });
});

describe('toJson() and sizeOf()', () => {
  test('agree with JSON.stringify() on the content and on every byte', async () => {
    const property = fc.property(anyJson, (value) => {
      const [bytes, parsed] = [bytesOf(value), JSON.parse(JSON.stringify(value))];
      const copy = convert(value, bytes);
      expect(copy).toEqual(parsed);
      expect([sizeOf(copy), sizeOf(parsed), isDeeplyFrozen(copy)]).toEqual([bytes, bytes, true]);
      expect(() => convert(value, bytes - 1)).toThrow('exceeds');
    });
    await fc.assert(property, RUNS);
  });

  test('accept plain objects from any realm, and drop undefined properties', () => {
    const values = [runInNewContext('({ a: [1] })'), Object.create(null), { a: undefined }];
    expect(convert(values)).toStrictEqual([{ a: [1] }, {}, {}]);
  });

  test('reject a value that expands exponentially without expanding it', () => {
    const bomb = range(60).reduce<unknown>((inner) => [inner, inner], 0);
    expect(() => convert(bomb, 10_000)).toThrow('exceeds 10000 bytes');
  });
});
