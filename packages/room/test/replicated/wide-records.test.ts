import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { diff } from '../../src/replicated/value/diff.ts';
import {
  depthOf,
  type Json,
  type JsonObject,
  sizeOf,
  toJson,
} from '../../src/replicated/value/json.ts';
import { peekKeys, WIDE_OBJECT_KEYS } from '../../src/replicated/value/keys.ts';
import { findMemo } from '../../src/replicated/value/memo.ts';
import { applyPatch, type Drafts, freezeDrafts } from '../../src/replicated/value/patch.ts';
import { range } from './story.ts';

afterEach(() => void vi.restoreAllMocks());

const limits = { operation: 'test()', label: 'value', maxBytes: Infinity };
const convert = (value: object, base?: Json) => toJson(value, limits, base) as JsonObject;
const recordOf = (size: number) => Object.fromEntries(range(size).map((at) => [at, 'card']));

/** Lists even numeric keys backward, which no plain object can. */
const reversed = (object: object) =>
  new Proxy(object, { ownKeys: () => Object.keys(object).reverse() });

/** Everything that can come from a cache. */
function factsOf(value: Json) {
  const record = value as JsonObject;
  return {
    keys: peekKeys(record).join(),
    bytes: sizeOf(record),
    depth: depthOf(record),
    keyCount: findMemo(record)?.keyCount,
  };
}

test('R39c: cached keys and sizes equal computed ones after any edits', async () => {
  const change = fc.record({
    key: fc.constantFrom('0', '1', '999', 'a', 'é', 'constructor'),
    child: fc.constantFrom<unknown>(undefined, 1, 'é', {}, { x: 1 }, { x: [[]] }, [1]),
    type: fc.constantFrom('set', 'set', 'delete', 'append'),
  });
  const edit = fc.record({ changes: fc.array(change, { maxLength: 3 }), isProxy: fc.boolean() });
  // Some records become wide or narrow on the way.
  const size = fc.integer({ min: WIDE_OBJECT_KEYS - 3, max: WIDE_OBJECT_KEYS + 3 });

  const property = fc.property(size, fc.array(edit), (keyCount, edits) => {
    let hosted = convert({ ...recordOf(keyCount), a: { x: 0 }, é: 0 });
    let patched: Json = convert({ ...hosted });
    let replayed: Json = patched;
    const drafts: Drafts = new Set();

    for (const { changes, isProxy } of edits) {
      const edited: Record<string, unknown> = { ...hosted };
      for (const { key, child, type } of changes) {
        if (type !== 'set') delete edited[key];
        if (type !== 'delete') edited[key] = child;
      }

      const next = convert(isProxy ? reversed(edited) : edited, hosted);
      const patch = diff(hosted, next);
      hosted = next;
      patched = applyPatch(patched, patch);
      replayed = applyPatch(replayed, patch, drafts);

      const computed = factsOf(structuredClone(hosted));
      expect([factsOf(hosted), factsOf(patched)]).toEqual([computed, computed]);
      expect(JSON.stringify(patched)).toBe(JSON.stringify(hosted));
    }

    freezeDrafts(drafts);
    expect(factsOf(replayed)).toEqual(factsOf(hosted));
  });
  await fc.assert(property);
});

test('R39c: further edits of a wide record are compared, applied and measured without listing it', () => {
  const loaded = convert(recordOf(1000));
  const first = convert({ ...loaded, 1: 'renamed' }, loaded);
  const second = convert({ ...first, 2: 'renamed' }, first);

  const listKeys = vi.spyOn(Object, 'keys');
  sizeOf(applyPatch(applyPatch(first, diff(first, second)), { 3: 'renamed' }));
  expect(listKeys.mock.results.filter(({ value }) => value?.length === 1000).length).toBe(0);
});

test('R39c: a record that nobody edits keeps no list of its keys', () => {
  const saved = convert({ cards: recordOf(1000) });
  const loaded = convert({ cards: recordOf(1000) });
  const edited = convert({ ...loaded, title: 'new' }, loaded);
  applyPatch(saved, diff(saved, edited));

  for (const { cards } of [saved, edited]) {
    expect(peekKeys(Object(cards))).not.toBe(peekKeys(Object(cards)));
  }
});

test.each([0, 1000])('R39c: a rename stays small after a proxy has replaced %i cards', (size) => {
  const cards = convert(reversed(recordOf(1000)), convert(recordOf(size)));
  expect(diff(cards, convert({ ...cards, 7: 'renamed' }, cards))).toEqual({ 7: 'renamed' });
});
