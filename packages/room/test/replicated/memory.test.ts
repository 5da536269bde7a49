import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { heapBytes } from '../../../../test-support/heap.mjs';
import { digest } from '../../src/replicated/value/compare.ts';
import { diff } from '../../src/replicated/value/diff.ts';
import { depthOf, type Json, sizeOf, toJson } from '../../src/replicated/value/json.ts';
import { compact, JsonText } from '../../src/replicated/value/json-text.ts';
import { findMemo } from '../../src/replicated/value/memo.ts';
import { applyPatch } from '../../src/replicated/value/patch.ts';
import { range } from './story.ts';

const convert = (value: unknown) =>
  toJson(value, { operation: 'test()', label: 'value', maxBytes: Infinity });

test('R42: small containers of one size share a memo, but not a digest', () => {
  const points = convert(range(100).map((at) => [100 + at, 100])) as Json[];
  expect(new Set(points.map(digest)).size).toBe(100);
  expect(new Set(points.map((point) => findMemo(point as object))).size).toBe(1);
});

test('R42: an object with a high index reserves no room for the lower ones', () => {
  const text = JSON.stringify(range(2000).map(() => ({ 999: true })));
  const before = heapBytes().bytes;
  const value = convert(JSON.parse(text));
  expect((heapBytes().bytes - before) / 2000).toBeLessThan(1000);
  expect(JSON.stringify(value)).toBe(text);
});

test('R42: text is measured, encoded, compared and patched like the value that it stands for', async () => {
  const item = fc.constantFrom<unknown>(1, 'é', null, [], [2], { text: '[]' }, { 7: [[]] });
  const input = fc.array(item).map((items) => convert({ padding: 'x'.repeat(200), items }));
  const formsOf = (value: Json) => [{ input: value }, { input: compact(value) }];

  const property = fc.property(input, input, (before, after) => {
    const text = compact(after);
    expect(text).toBeInstanceOf(JsonText);
    expect([sizeOf(text), depthOf(text)]).toEqual([sizeOf(after), depthOf(after)]);

    const expected = JSON.stringify({ input: after });
    for (const base of formsOf(before)) {
      for (const next of formsOf(after)) {
        const patch = diff(base, next);
        expect(patch).toEqual(diff({ input: before }, { input: after }));
        expect(JSON.stringify(applyPatch(base, patch))).toBe(expected);
      }
      const replacement = compact({ input: ['set', after] });
      expect(JSON.stringify(applyPatch(base, replacement))).toBe(expected);
    }
  });
  await fc.assert(property);
});
