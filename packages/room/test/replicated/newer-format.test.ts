// What a later release of Doyen might store, as this one finds it after a rollback.
import { SERVER_ID } from '@doyen/core/internal';
import { describe, expect, test } from 'vitest';
import { NEWER } from '../../../../test-support/formats/newer.ts';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { type Actions, replicated } from '../../src/replicated/index.ts';
import { CopiesIndex } from '../../src/replicated/runtime/copies/journal-index.ts';
import { namedRoom } from './named-room.ts';
import { drive, simulateMode } from './room.ts';
import { codesOf } from './story.ts';

type Edit = (text: string) => string;
const DAY_MS = 24 * 60 * 60 * 1000;
const addField = (before: string, field = '"added":true'): Edit => {
  return (text) => text.replace(before, `${field},${before}`);
};
const withFormat = (format: number) => addField('"type":', `"format":${format}`);

/** Edits the entries of every journal, and fails if that changes nothing. */
function edit(disk: MemoryJournals, change: Edit): void {
  const before = textOf(disk);
  for (const { entries } of disk.logs.values()) {
    for (const entry of entries) entry.text = change(entry.text);
  }
  expect(textOf(disk)).not.toEqual(before);
}

function textOf(disk: MemoryJournals): string[] {
  return [...disk.logs.values()].flatMap(({ entries }) => entries.map(({ text }) => text));
}

/** A page that can be reloaded, with journals that a test can edit. */
function device(mode: 'devices' | 'tabs' = 'devices') {
  const sim = simulateMode(mode, { nodes: 0 });
  const disk = new MemoryJournals();
  const actions = {
    add: (list, item: string) => list.push(item),
    later: (_, __: undefined, call) => call.after(100 * DAY_MS, 'add', 'timer'),
  } satisfies Actions<string[]>;

  function open({ name = 'list', day = 0 } = {}) {
    for (const id of sim.running) sim.crash(id);
    const node = sim.add(`page-${sim.ids.length}`, { clock: { jumpMs: day * DAY_MS } });
    const journal = (key: string) => disk.open(key);
    Object.defineProperty(node.engine, 'topology', { value: { ...node.engine.topology, journal } });
    const list = replicated(node, name, [] as string[], { actions });
    return Object.assign(list, { faults: () => codesOf(sim, node.id, 'fault') });
  }

  async function fill() {
    const list = open();
    await drive(sim, list.actions.add('kept'));
    await drive(sim, list.actions.later(undefined));
    await sim.run(1000);
    return list;
  }

  return { sim, disk, open, fill };
}

describe("a device's copy", () => {
  test.each<[string, Edit]>([
    ['format 2', withFormat(2)],
    ['format 2 and another shape', (text) => (text.startsWith('{') ? '{"format":2}' : text)],
    ['format 2 in the copy', addField('"savedAt":', '"format":2')],
    ['a new field', addField('"skewMs":')],
    ['a new field in its snapshot', addField('"horizon":')],
    ['a new field in a timer', addField('"dueAt":')],
    ['a newer index', (text) => (text.startsWith('[') ? '{"format":2}' : text)],
  ])('R41: with %s is refused and kept, and opens after the upgrade', async (_, change) => {
    const { sim, disk, open, fill } = device();
    await fill();
    const original = structuredClone(disk.logs);
    edit(disk, change);
    const newer = textOf(disk);

    const old = open();
    const call = old.actions.add('lost').catch((error) => error);
    await expect(drive(sim, old.ready())).rejects.toMatchObject(NEWER);
    await sim.run(30_000);
    expect([await call, old.status]).toMatchObject([NEWER, 'closed']);
    expect(old.faults()).toEqual(['outdated-version']);
    expect(textOf(disk)).toEqual(newer);

    for (const [key, log] of original) disk.logs.set(key, log);
    const upgraded = open();
    await drive(sim, upgraded.ready());
    expect(upgraded.value).toEqual(['kept']);
  });

  test("R41: a running page stops saving once a newer release's tab has written", async () => {
    const { sim, disk, fill } = device();
    const list = await fill();
    const key = [...disk.logs.keys()].find((each) => each !== 'copies') as string;
    await disk.open(key).append('{"format":2}');

    // This much would compact the journal.
    for (const letter of 'abc') await drive(sim, list.actions.add(letter.repeat(100_000)));
    await sim.run(30_000);
    expect([list.value.length, list.faults()]).toEqual([4, ['outdated-version']]);
    expect(textOf(disk)).toContain('{"format":2}');
  });

  test.each<[string, Edit]>([
    ['newer', withFormat(2)],
    ['newer by a field', addField('"horizon":')],
    ['damaged', (text) => text.replace('"copy":', '"copy"')],
  ])(
    "R41, R29: that is %s survives another room's sweep, even if it looks unused",
    async (_, change) => {
      const { sim, disk, open } = device();
      await drive(sim, open().ready());
      await sim.run(1000);
      edit(disk, change);
      const kept = textOf(disk).filter((text) => text.startsWith('{'));

      const other = open({ name: 'other', day: 40 });
      await drive(sim, other.actions.add('x'));
      await sim.run(5000);
      expect(textOf(disk)).toEqual(expect.arrayContaining(kept));
      expect(other.faults()).toEqual([]);
    },
  );

  test('R29a: with a damaged entry is not replaced by an empty room', async () => {
    const { sim, disk, open, fill } = device();
    await fill();
    edit(disk, (text) => text.replace('"copy":', '"copy"'));
    const damaged = textOf(disk).filter((text) => text.startsWith('{'));

    const list = open();
    await drive(sim, list.ready());
    await sim.run(30_000);
    expect([list.value, list.faults()]).toEqual([[], ['storage-corrupt']]);
    expect(textOf(disk)).toEqual(expect.arrayContaining(damaged));
  });

  test('R41, R26b: is deleted at a logout, with its newer index', async () => {
    const { sim, disk, fill, open } = device();
    await fill();
    const keys = [...disk.logs.keys()].filter((key) => key !== 'copies');
    edit(disk, (text) => `{"format":2,"was":${text}}`);
    open({ name: 'other' });

    const { platform: clock } = sim.node(sim.running[0] as string).engine;
    const index = new CopiesIndex({ open: (key) => disk.open(key), clock }, () => undefined);
    await drive(sim, index.forgetAll(keys));
    expect(textOf(disk).join()).not.toMatch(/kept|format/);
  });
});

test('R41: a saved call with a new field is not skipped as damaged', async () => {
  const { sim, open, disks } = namedRoom();
  open(SERVER_ID);
  const ada = open('ada');
  await ada.add('first');
  sim.crash(SERVER_ID);
  void ada.actions.add('pending').catch(() => undefined);
  await sim.run(1000);
  sim.crash('ada');
  const disk = disks['ada'] as MemoryJournals;
  edit(disk, addField('"isWaiting":'));
  const newer = textOf(disk);

  await expect(drive(sim, open('ada').ready())).rejects.toMatchObject(NEWER);
  expect(textOf(disk)).toEqual(newer);
});

describe("the tabs' journal", () => {
  test.each<[string, Edit]>([
    ['format 2', withFormat(2)],
    ['a new field in its identity', addField('"voter":')],
    ['a new field in a request', addField('"committed":')],
    ['a new field in a timer', addField('"dueAt":')],
  ])('R41: with %s is refused and kept', async (_, change) => {
    const { sim, disk, open, fill } = device('tabs');
    await fill();
    edit(disk, change);
    const newer = textOf(disk);

    const old = open();
    await expect(drive(sim, old.ready())).rejects.toMatchObject(NEWER);
    await expect(drive(sim, old.actions.add('lost'))).rejects.toMatchObject(NEWER);
    await sim.run(30_000);
    expect([old.faults(), textOf(disk)]).toEqual([['outdated-version'], newer]);
  });

  test("R41: a running tab confirms nothing behind a newer release's entry", async () => {
    const { sim, disk, fill } = device('tabs');
    const list = await fill();
    await disk.open([...disk.logs.keys()][0] as string).append('{"format":2}');

    await expect(drive(sim, list.actions.add('sent'))).rejects.toThrow();
    await expect(drive(sim, list.actions.add('later'))).rejects.toMatchObject(NEWER);
    expect(list.value).toEqual(['kept']);
    expect(textOf(disk)).toContain('{"format":2}');
  });
});
