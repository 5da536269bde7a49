import { SERVER_ID, systemPlatform } from '@doyen/core/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { EMPTY_CALLER_TABLE } from '../../src/replicated/protocol/callers.ts';
import { EMPTY_LOG } from '../../src/replicated/protocol/log.ts';
import { checkSnapshot } from '../../src/replicated/protocol/schema.ts';
import { CopiesJournal } from '../../src/replicated/runtime/copies/journal.ts';
import { digest } from '../../src/replicated/value/compare.ts';
import { sizeOf, toJson } from '../../src/replicated/value/json.ts';
import { applyPatch } from '../../src/replicated/value/patch.ts';
import { meterJson } from './json-meter.ts';
import { namedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { range } from './story.ts';

test('R39: a large room keeps few journal entries, and its server replays each in its own task', async () => {
  const { sim, open, disks } = namedRoom();
  open(SERVER_ID);
  const ada = open('ada');
  await ada.add('x'.repeat(500_000));
  const entryCountOf = (id: string) =>
    Math.max(...[...(disks[id]?.logs.values() ?? [])].map(({ entries }) => entries.length));
  for (const at of range(350)) {
    await ada.add(`${at}`);
    expect(Math.max(entryCountOf(SERVER_ID), entryCountOf('ada'))).toBeLessThanOrEqual(129);
  }
  sim.crash('ada');
  const entryCount = entryCountOf(SERVER_ID);
  expect(entryCount).toBeGreaterThan(50);

  const server = open(SERVER_ID);
  const meter = meterJson();
  const { platform } = server.node.engine;
  const nextTask = platform.nextTask.bind(platform);
  const progress = new Set<number>();
  platform.nextTask = (task) => {
    progress.add(meter.parsed);
    nextTask(task);
  };
  await drive(sim, server.ready());
  expect(server.value).toHaveLength(351);
  expect(progress.size).toBeGreaterThanOrEqual(entryCount);
});

/** Reads a device's journal that has one copy of `saved`, followed by these patches. */
async function readCopy(saved: object, patches: object[]) {
  const disk = new MemoryJournals();
  const stamp = { page: 'page', savedAt: 0, replaces: [] };
  const entries = [
    { ...stamp, type: 'copy', copy: { ...stamp, sequence: 0, saved } },
    ...patches.map((patch, base) => ({ ...stamp, type: 'patch', base, sequence: base + 1, patch })),
  ];
  for (const entry of entries) await disk.open('key').append(JSON.stringify(entry));
  const onDamage = vi.fn();
  const device = { open: (key: string) => disk.open(key), clock: systemPlatform() };
  const journal = new CopiesJournal(device, 'key', onDamage);
  await journal.read();
  return { saved: Object(journal.copies.get('page')?.saved), onDamage };
}

test('R39: reading a saved copy does not copy a wide object for each entry', async () => {
  const cells = Object.fromEntries(range(1000).map((at) => [`cell${at}`, 0]));
  const listKeys = vi.spyOn(Object, 'keys');
  onTestFinished(() => listKeys.mockRestore());
  const patches = range(100).map((at) => ({ cells: { cell0: at } }));
  const { saved } = await readCopy({ cells }, patches);
  const passes = listKeys.mock.results.filter(({ value }) => value?.length === 1000).length;
  expect(passes).toBeLessThanOrEqual(2);
  expect([saved.cells.cell0, Object.isFrozen(saved.cells)]).toEqual([99, true]);
});

test('R29: a damaged patch leaves none of its changes in a saved copy', async () => {
  const { saved, onDamage } = await readCopy({ a: 0 }, [{ a: 1 }, { a: 2, missing: { b: 1 } }]);
  expect([saved, Object.isFrozen(saved)]).toEqual([{ a: 1 }, true]);
  expect(onDamage).toHaveBeenCalledOnce();
});

test("R39a: a state's objects are in no table that the rooms of a process share", () => {
  const spies = [vi.spyOn(WeakMap.prototype, 'set'), vi.spyOn(WeakSet.prototype, 'add')];
  onTestFinished(() => void vi.restoreAllMocks());
  const limits = { operation: 'test', label: 'value', maxBytes: Infinity };
  const points = toJson(
    range(1000).map((x) => ({ x })),
    limits,
  );
  const value = applyPatch(points, Object.fromEntries(range(1000).map((at) => [at, { y: 1 }])));
  const from = { id: '', instance: '', user: '' };
  const snapshot = checkSnapshot({
    ...{ ballot: '1/a', fork: '1/a', step: 1, index: 1, stake: 1, version: 0, time: 0 },
    ...{ voters: [{}], provisional: null, log: EMPTY_LOG, ...EMPTY_CALLER_TABLE, value },
    timers: range(1000).map((dueAt) => ({ id: '', name: '', dueAt, from })),
  });
  const [bytes, hash] = [sizeOf(snapshot), digest(value)];
  for (const spy of spies) expect(spy.mock.calls.length).toBeLessThan(10);
  expect([bytes, hash]).toEqual([JSON.stringify(snapshot).length, digest(structuredClone(value))]);
  expect(Reflect.ownKeys(Object(value)[0])).toEqual(['x', 'y']);
});
