import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { findGaps } from '../../src/replicated/value/align.ts';
import { diff } from '../../src/replicated/value/diff.ts';
import { type Json, toJson } from '../../src/replicated/value/json.ts';
import { applyPatch } from '../../src/replicated/value/patch.ts';
import { range } from './story.ts';

const LENGTH = 2000;
const RUNS = { seed: 1, numRuns: 15 };
/** A few items of about 40 bytes, in a value of up to 80 kB. */
const MAX_BYTES = 200;
const convert = (value: unknown) =>
  toJson(value, { operation: 'test()', label: 'value', maxBytes: Infinity });
const createRow = (id: number) => ({ id, text: `row ${id}`, at: { x: 0 } });
const rows = convert(range(LENGTH).map(createRow)) as readonly Json[];
const position = fc.nat(LENGTH - 10);

/** The size of the patch between two values, which must also be correct. */
function patchBytes(before: Json, edited: unknown): number {
  const after = convert(edited);
  const text = JSON.stringify(diff(before, after));
  expect(JSON.stringify(applyPatch(before, JSON.parse(text)))).toBe(JSON.stringify(after));
  return text.length;
}

type ListEdit = (list: unknown[], a: number, b: number, item: unknown) => unknown;
const LIST_EDITS = Object.entries<ListEdit>({
  push: (list, _a, _b, item) => list.push(item),
  pop: (list) => list.pop(),
  shift: (list) => list.shift(),
  unshift: (list, _a, _b, item) => list.unshift(item),
  'a splice': (list, a, b, item) => list.splice(a, b, item),
  'a replacement': (list, a, _b, item) => list.splice(a, 1, item),
  'a swap': (list, a, b) => list.splice(b, 1, ...list.splice(a, 1, list[b])),
  'a swap-remove': (list, a) => list.splice(a, 1, list.pop()),
  'a move': (list, a, b) => list.splice(b, 0, ...list.splice(a, 1)),
  'a rotation': (list) => list.push(list.shift()),
  'a filter': (list, a, b) => [a, b, (a + b) >> 1].map((at) => list.splice(at, 1)),
  'a queue': (list, a, _b, item) => [list.push(item), list.splice(0, 1 + (a % 20))],
  'a feed': (list, _a, _b, item) => [list.unshift(item), list.pop()],
  'a replacement and a removal': (list, a, b, item) => [list.splice(a, 1, item), list.splice(b, 1)],
});

describe.each<[string, Json, unknown]>([
  ['objects', rows, createRow(-1)],
  ['distinct strings', convert(range(LENGTH).map((id) => `row ${id}`)), 'new'],
  [
    'repeating digits',
    convert(await fc.sample(fc.noBias(fc.nat(9)), { seed: 1, numRuns: LENGTH })),
    7,
  ],
])('in a list of 2,000 %s', (_, before, item) => {
  const bytesAfter = (edit: (list: unknown[]) => unknown) => {
    const list = [...(before as Json[])];
    edit(list);
    return patchBytes(before, list);
  };

  test.each(LIST_EDITS)('the patch for %s is small', async (_name, edit) => {
    const property = fc.property(position, position, (a, b) => {
      expect(bytesAfter((list) => edit(list, a, b, item))).toBeLessThan(MAX_BYTES);
    });
    await fc.assert(property, RUNS);
  });

  test('the patch for several edits grows with their number', async () => {
    const near = fc.nat(LENGTH / 2);
    const edits = fc.array(fc.tuple(fc.constantFrom(...LIST_EDITS), near, fc.nat(20)), {
      minLength: 1,
      maxLength: 8,
    });
    const property = fc.property(edits, (all) => {
      const bytes = bytesAfter((list) => all.map(([[, edit], a, b]) => edit(list, a, b, item)));
      expect(bytes).toBeLessThan(MAX_BYTES * all.length);
    });
    await fc.assert(property, { ...RUNS, numRuns: 50 });
  });

  test('the patch for a reversal is no larger than the list', () => {
    expect(bytesAfter((list) => list.reverse())).toBeLessThan(JSON.stringify(before).length + 10);
  });
});

test('a nested edit names only its field, even if the item shifts', async () => {
  const property = fc.property(position, (a) => {
    const edited = rows.with(a + 2, { ...createRow(a + 2), at: { x: 1 } });
    expect(patchBytes(rows, edited)).toBeLessThan(30);
    expect(patchBytes(rows, edited.slice(1))).toBeLessThan(50);
  });
  await fc.assert(property, RUNS);
});

test('filtering out many items does not resend the others', () => {
  const kept = rows.filter((_, at) => at % 2 === 0);
  expect(patchBytes(rows, kept)).toBeLessThan(12 * (LENGTH - kept.length));
});

describe.each([
  ['names', (id: number) => `row-${id}`],
  ['integers', (id: number) => String(2 * id)],
])('in a record with 2,000 %s as keys', (_, keyOf) => {
  const before = convert(Object.fromEntries(rows.map((row, id) => [keyOf(id), row])));
  const take = (record: Record<string, unknown>, key: string) => {
    const value = record[key];
    delete record[key];
    return value;
  };

  test.each<[string, (record: Record<string, unknown>, key: string, id: number) => object]>([
    ['a nested edit', (_record, key, id) => ({ [key]: { ...createRow(id), at: { x: 1 } } })],
    ['a new key', (_record, _key, id) => ({ [keyOf(id + 0.5)]: createRow(-1) })],
    ['a deletion', (record, key) => ({ [key]: void take(record, key) })],
    ['a renamed key', (record, key, id) => ({ [keyOf(id + 0.5)]: take(record, key) })],
    ['a key that is deleted and set again', (record, key) => ({ [key]: take(record, key) })],
  ])('the patch for %s is small', async (_name, edit) => {
    const property = fc.property(position, (id) => {
      const record = { ...(before as object) };
      Object.assign(record, edit(record, keyOf(id), id));
      expect(patchBytes(before, record)).toBeLessThan(MAX_BYTES / 2);
    });
    await fc.assert(property, { ...RUNS, numRuns: 8 });
  });
});

test('aligning unrelated rows of a map takes work in proportion to their length', async () => {
  const createCells = (seed: number) => fc.sample(fc.nat(3), { seed, numRuns: 1000 });
  const [before, after] = await Promise.all([createCells(1), createCells(2)]);
  // Each step through the edit graph is stored once.
  const steps = vi.spyOn(Map.prototype, 'set');
  findGaps(before, after);
  const { length } = steps.mock.calls;
  steps.mockRestore();
  expect(length).toBeLessThan(5 * before.length);
});
