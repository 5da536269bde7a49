import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { applyRequest, emptyAcceptor } from '../../src/replicated/protocol/acceptor.ts';
import { EMPTY_CALLER_TABLE } from '../../src/replicated/protocol/callers.ts';
import { EMPTY_LOG } from '../../src/replicated/protocol/log.ts';
import type { Request } from '../../src/replicated/protocol/messages.ts';
import { replayEntries } from '../../src/replicated/runtime/journal-entries.ts';
import { JournalTail, SMALL_JOURNAL_LENGTH } from '../../src/replicated/runtime/journal-tail.ts';
import { type Json, sizeOf } from '../../src/replicated/value/json.ts';
import { range } from './story.ts';

afterEach(() => void vi.restoreAllMocks());

const ballot = '1/a';
const EMPTY = emptyAcceptor('voter');

const accept = (update: object) =>
  ({ type: 'accept', ballot, sequence: 0, committed: 0, time: 0, update }) as Request;

/** The entry for step 1. */
function create(value: Json): Request {
  const header = { ballot, fork: ballot, step: 1, index: 0, stake: 0, version: 0, voters: [{}] };
  const rest = { time: 0, provisional: null, timers: [], log: EMPTY_LOG, ...EMPTY_CALLER_TABLE };
  return accept({ snapshot: { ...header, ...rest, value }, deltas: [] });
}

/** An entry that follows `step`, and patches the value. */
function change(step: number, value: Json | undefined, nextStep = step + 1): Request {
  const patch = { step: nextStep, ...(value !== undefined && { value }) };
  return accept({ deltas: [{ base: { ballot, step }, patch }] });
}

function journalOf(value: Json, patches: Json[]): Request[] {
  return [create(value), ...patches.map((patch, at) => change(at + 1, patch))];
}

function replay(entries: Request[], start = EMPTY, nextTask = (task: () => void) => task()) {
  const texts = entries.map((entry) => JSON.stringify(entry));
  return replayEntries(start, texts, new JournalTail(), { nextTask });
}

test('R39: a replay does not copy a wide record for each entry', async () => {
  const cards = Object.fromEntries(range(1000).map((at) => [`card${at}`, { x: 0 }]));
  const moves = range(100).map((at) => ({ [`card${at}`]: { x: 1 } }));
  const freeze = vi.spyOn(Object, 'freeze');
  const { history } = await replay(journalOf(cards, moves));

  // These are the parsed record, the previous one and the head.
  expect(freeze.mock.calls.filter(([object]) => Object(object).card999).length).toBe(3);
  const [previous, head] = [Object(history?.previous?.value), Object(history?.head.value)];
  expect([previous.card99, head.card99]).toEqual([{ x: 0 }, { x: 1 }]);
  expect(head.card0).toBe(previous.card0);
  expect([previous, head, head.card0].every(Object.isFrozen)).toBe(true);
});

test('R39: a replay ends as the acceptor did, and a refused entry changes nothing', async () => {
  const initial = { cards: {}, list: [{ x: 0 }] };
  const patch = fc.oneof(
    fc.nat(9).map((x): Json => ({ cards: { [`card${x % 3}`]: x } })),
    fc.nat(9).map((x): Json => ({ list: { 0: { x } } })),
    fc.constantFrom<Json | undefined>(undefined, ['set', initial]),
  );
  const edits = fc.array(fc.record({ patch, isRefused: fc.boolean() }));

  const property = fc.property(edits, fc.nat(10), async (list, split) => {
    const entries = [create(initial)];
    let step = 1;
    for (const { patch, isRefused } of list) {
      // The acceptor notices only after applying a delta that its result is not newer.
      const nextStep = isRefused ? step : step + 1;
      entries.push(change(step, patch, nextStep));
      step = nextStep;
    }
    const applyAll = (some: Request[]) =>
      some.reduce((state, entry) => applyRequest(state, entry), EMPTY);

    // A tab also replays its siblings' entries, on top of a state that is in use.
    const start = await replay(entries.slice(0, split));
    const end = await replay(entries.slice(split), start);
    expect([start, end]).toEqual([applyAll(entries.slice(0, split)), applyAll(entries)]);
    expect(sizeOf(end.history?.head)).toBe(JSON.stringify(end.history?.head).length);
  });
  await fc.assert(property);
});

test('R39: a valid journal with thousands of steps is not taken for a corrupt one', async () => {
  // A history measures its head at every 64th step. With odd steps, only the last is measured.
  const steps = [...range(9000).map((at) => 2 * at + 1), 64_000];
  const deltas = steps.slice(1).map((step, at) => ({
    base: { ballot, step: steps[at] },
    patch: { step, value: { count: at + 1 } },
  }));

  const { history } = await replay([create({ count: 0 }), accept({ deltas })]);
  expect(history?.head.value).toEqual({ count: 9000 });
});

test.each([0, 1, 2])('R39: a journal whose patch %i is damaged is corrupt', async (damaged) => {
  const patches = range(3).map((at): Json => (at === damaged ? { missing: { x: 1 } } : { at }));
  await expect(replay(journalOf({}, patches))).rejects.toMatchObject({
    code: 'storage-corrupt',
    cause: expect.any(TypeError),
  });
});

test('R39: a large journal yields between its patches', async () => {
  const text = 'x'.repeat(SMALL_JOURNAL_LENGTH);
  const patches = range(10).map((at) => ({ 1: at }));

  // Each patch copies the array, which shows how far the replay has come.
  const freeze = vi.spyOn(Object, 'freeze');
  const copyCounts = new Set<number>();
  await replay(journalOf([text, 0], patches), EMPTY, (task) => {
    copyCounts.add(freeze.mock.calls.filter(([array]) => Object(array)[0] === text).length);
    task();
  });
  expect([...copyCounts]).toEqual(range(11));
});
