import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findCaller, withRecord } from '../../src/replicated/protocol/callers.ts';
import { type Definition, initialSnapshot } from '../../src/replicated/protocol/definition.ts';
import { applyDelta, createDelta } from '../../src/replicated/protocol/delta.ts';
import { appendToLog, withoutFullChunks } from '../../src/replicated/protocol/log.ts';
import type { Message } from '../../src/replicated/protocol/messages.ts';
import { parsePacket } from '../../src/replicated/protocol/schema.ts';
import type { Snapshot } from '../../src/replicated/protocol/snapshot.ts';
import { range } from './story.ts';

const ballot = '1/a';
const definition = { initialValue: {}, version: 0 } as Definition;
const START = { ...initialSnapshot(definition, ballot, 0), voters: [{}] };

const anyCall = fc.record({
  caller: fc.nat(200),
  user: fc.constantFrom<string>('ann', 'bob'),
  skippedIds: fc.nat(1),
  keptOutcomes: fc.nat(2),
  // Large inputs and errors end a chunk early, and only the inputs are in the batch.
  input: fc.constantFrom(undefined, null, { a: 1 }, 'x'.repeat(9000)),
  fingerprint: fc.constantFrom(undefined, 'abc123'),
  error: fc.constantFrom(undefined, undefined, 'x'.repeat(9000)),
});
type AnyCall = typeof anyCall extends fc.Arbitrary<infer T> ? T : never;

function record(
  snapshot: Snapshot,
  { caller, user, input, fingerprint, error, ...rest }: AnyCall,
): Snapshot {
  const instance = `instance-${caller}`;
  const old = findCaller(snapshot, instance);
  const id = (old?.id ?? 0) + 1 + rest.skippedIds;
  const { time, index } = snapshot;
  const failure = error && { error };
  const outcomes = [...(old?.outcomes.slice(-1 - rest.keptOutcomes, -1) ?? []), { id, ...failure }];
  const from = { id: instance, instance, user };
  const call = {
    id,
    name: 'act',
    from,
    time,
    ...(input !== undefined && { input }),
    ...(fingerprint && { fingerprint }),
    ...failure,
  };
  const next = withRecord(snapshot, { instance, id, index, time, outcomes });
  return { ...next, log: appendToLog(next.log, call, 'recent') ?? next.log };
}

/**
 * Sends each step to a replica that lacks all but the open chunk of the log, and to one that has it
 * all.
 */
function expectExact(steps: readonly (readonly AnyCall[])[]): void {
  let base: Snapshot = START;
  for (const calls of steps) {
    const next = calls.reduce(record, { ...base, step: base.step + 1, time: base.time + 1 });
    const update = { deltas: [createDelta(base, next)] };
    const message = parsePacket(
      JSON.stringify(['state', { type: 'fetched', ballot, update }]),
    )?.[1];
    const [delta] = (message as Message<'fetched'>).update.deltas;
    if (!delta) throw new Error('the delta is missing');
    expect(JSON.stringify(applyDelta(base, delta)) === JSON.stringify(next)).toBe(true);
    expect(withoutFullChunks(applyDelta(withoutFullChunks(base), delta))).toEqual(
      withoutFullChunks(next),
    );
    base = next;
  }
}

test('R5: a delta reproduces a step exactly, however wrong its batch is about the calls', async () => {
  const steps = fc.array(fc.array(anyCall, { maxLength: 40, size: 'max' }), { maxLength: 8 });
  await fc.assert(fc.property(steps, expectExact), { seed: 1, numRuns: 15 });
});

test('R5: a delta reproduces a step with more calls than a batch, or than the log', () => {
  const call = {
    user: 'ann',
    skippedIds: 0,
    keptOutcomes: 0,
    input: undefined,
    fingerprint: undefined,
    error: undefined,
  };
  const stepOf = (count: number) => range(count).map((at) => ({ ...call, caller: at % 150 }));
  expectExact([1, 1100, 2200, 100].map(stepOf));
});
