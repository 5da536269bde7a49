// Counts the objects that a replica measures or validates when it applies a step.
import { expect, test, vi } from 'vitest';
import { type Definition, initialSnapshot } from '../../src/replicated/protocol/definition.ts';
import { applyDelta } from '../../src/replicated/protocol/delta.ts';
import type { BatchedCall } from '../../src/replicated/protocol/messages.ts';
import type { Snapshot } from '../../src/replicated/protocol/snapshot.ts';
import { depthOf, type Json, parseJson, sizeOf } from '../../src/replicated/value/json.ts';
import { findMemo, memoOf } from '../../src/replicated/value/memo.ts';

vi.mock('../../src/replicated/value/memo.ts', { spy: true });

const definition = { initialValue: {}, version: 0 } as Definition;
const START: Snapshot = { ...initialSnapshot(definition, '1/a', 0), voters: [{}] };
const from = { id: 'a', instance: 'a', user: 'ann' };
const CALL: BatchedCall = [from, 'act', '', { deep: ['é'] }];

function step(base: Snapshot, calls = [CALL], patch: Json = {}): Snapshot {
  const released = base.callers[0]?.outcomes.map(() => 0) ?? [];
  return applyDelta(base, { base, batch: { time: 0, released, calls }, patch } as never);
}

function after(count: number): Snapshot {
  let snapshot = START;
  for (let turn = 0; turn < count; turn += 1) snapshot = step(snapshot);
  return snapshot;
}

function visitsOfStep(base: Snapshot): number {
  vi.clearAllMocks();
  step(base);
  return vi.mocked(findMemo).mock.calls.length + vi.mocked(memoOf).mock.calls.length;
}

test('R18: a step visits none of the calls that were logged before it', () => {
  expect(visitsOfStep(after(5 * 64 + 60))).toBe(visitsOfStep(after(4)));
});

test.each([1, 2, 64, 65])('R18: the size of a log of %i calls is exact', (count) => {
  const { log } = after(count);
  const text = JSON.stringify(log);
  expect([sizeOf(log), depthOf(log)]).toEqual([Buffer.byteLength(text), depthOf(JSON.parse(text))]);
});

test.each([0, 3, 62, 63, 64])('R18: an invalid call is refused after %i valid ones', (count) => {
  const invalid: BatchedCall[] = [
    [from, 'x'.repeat(1000), ''],
    [{ ...from, user: 'x'.repeat(1000) }, 'act', ''],
  ];
  for (const call of invalid) {
    expect(() => step(after(count), [call, CALL])).toThrow(/Invalid/);
    expect(() => step(after(count), [CALL, call])).toThrow(/Invalid/);
  }
});

test('R18: a patch that spoils an earlier call is refused', () => {
  const patch = { log: { chunks: { 1: { calls: { 0: { id: 'one' } } } } } };
  expect(() => step(after(70), [CALL], patch)).toThrow(/Invalid/);
});

test('R39: parsing a message or an entry copies no array, and still freezes and measures it', () => {
  const parsed = JSON.parse('[[1,-0],[{"tags":["é"]}],[]]');
  const arrays = [parsed, ...parsed, parsed[1][0].tags];
  const value = parseJson(parsed, 4);

  const kept = [value, ...value, value[1][0].tags];
  expect(kept.filter((array, at) => array !== arrays[at] || !Object.isFrozen(array))).toEqual([]);
  expect(value).toEqual([[1, 0], [{ tags: ['é'] }], []]);
  expect([sizeOf(value), depthOf(value)]).toEqual([Buffer.byteLength(JSON.stringify(value)), 4]);
  expect(() => parseJson(JSON.parse('[[[1]]]'), 2)).toThrow('nested more than 2');
  expect(() => parseJson(JSON.parse('[1,1e999]'), 2)).toThrow('data[1] is Infinity');
});
