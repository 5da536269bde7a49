import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sizeOf, toJson } from '../../src/replicated/value/json.ts';
import { applyPatch } from '../../src/replicated/value/patch.ts';

const limits = { operation: 'test()', label: 'value', maxBytes: Infinity };
const row = toJson({ text: 'é' }, limits);
const wide = Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`row-${at}`, row]));

test('a wide record stays an ordinary, frozen object with an exact size', () => {
  const converted = toJson({ ...wide, missing: undefined }, limits);
  for (const value of [converted, applyPatch(converted, { 'row-7': ['set', row] })]) {
    expect(Object.entries(value as object)).toEqual(Object.entries(wide));
    expect(Object.getPrototypeOf(value)).toBe(Object.prototype);
    expect(Object.isFrozen(value)).toBe(true);
    expect(sizeOf(value)).toBe(Buffer.byteLength(JSON.stringify(wide)));
  }
});

test('reused children count toward the size and depth limits', () => {
  expect(() => toJson(wide, { ...limits, maxBytes: 1000 })).toThrow('exceeds 1000 bytes');
  const items = [row, row, toJson([row], limits)];
  expect(() => toJson(items, { ...limits, maxDepth: 2 })).toThrow('value[2] is circular or nested');
});

const child = fc.constantFrom<unknown>(0, -0, 'é', null, row, [], [1], [1, [row]], { a: row });

function summarize(value: unknown) {
  const depth = [1, 2, 3, 4, 5].find((maxDepth) => {
    try {
      return toJson(value, { ...limits, maxDepth });
    } catch {
      return false;
    }
  });
  return { value, bytes: sizeOf(value), depth };
}

test('converting an edited object against its base gives the same value, size and depth', async () => {
  const key = fc.constantFrom('a', 'é', '1', 'constructor');
  const changes = fc.dictionary(key, fc.option(child, { nil: undefined, freq: 2 }));
  const property = fc.property(fc.array(changes, { maxLength: 4 }), (edits) => {
    let base = toJson({}, limits);
    for (const edit of edits) {
      const edited = { ...(base as object), ...edit };
      const expected = summarize(JSON.parse(JSON.stringify(edited)));
      const convert = (maxBytes: number) => toJson(edited, { ...limits, maxBytes }, base);
      expect(() => convert(expected.bytes - 1)).toThrow('exceeds');
      base = convert(expected.bytes);
      expect(summarize(base)).toEqual(expected);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('converting an edited array against its base gives the same value, size and depth', async () => {
  const items = fc.array(child, { maxLength: 5 });
  const property = fc.property(items, fc.nat(5), fc.nat(5), items, (old, start, count, added) => {
    const base = toJson(old, limits);
    const edited = [...(base as unknown[])];
    edited.splice(start, count, ...added);
    const expected = summarize(JSON.parse(JSON.stringify(edited)));
    expect(summarize(toJson(edited, { ...limits, maxBytes: expected.bytes }, base))).toEqual(
      expected,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
