import { describe, expect, it, vi } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { seededRandom } from '../../../core/src/testing/simulator/sim-random.ts';
import type { Saved } from '../../src/replicated/protocol/snapshot.ts';
import { type Copies, openCopies } from '../../src/replicated/runtime/copies/copies.ts';
import type { Json } from '../../src/replicated/value/json.ts';
import { drive, simulateMode } from './room.ts';
import { range } from './story.ts';

const MIB = 1024 * 1024;
const DAY_MS = 24 * 60 * 60 * 1000;

function savedOf(value: Json, stake = 0): Saved {
  const ballot = '1/a';
  const header = { ballot, step: stake, fork: ballot, voters: [{ a: 'a' }], version: 0 };
  const progress = { index: stake, stake, provisional: null };
  const tables = {
    timers: [],
    callers: [],
    retired: [],
    log: { first: 0, last: 0, chunks: {}, callers: [] },
  };
  const times = { time: 0, horizon: 0, horizonTime: 0 };
  return {
    snapshot: { ...header, ...progress, ...tables, ...times, value: [value] },
    backlog: [],
    skewMs: 0,
  };
}

const valuesOf = (copies: Copies) =>
  copies.take(() => true).map(({ snapshot }) => (snapshot.value as Json[])[0]);

/**
 * Pages of one device that use the storage layer directly. Each believes that it is another
 * instance.
 */
async function device(seed = 1) {
  const sim = simulateMode('devices', { nodes: 1, seed });
  await sim.runUntil(() => sim.node('n1').leadership.isSelf);
  const { featureHost } = sim.node('n1');
  const faults: string[] = [];
  const listener = {
    onFailure: (code: string) => faults.push(code),
    onNewerFormat: ({ code }: { code: string }) => faults.push(code),
    onLoaded: () => undefined,
  };
  const open = async (instance: string, name = 'state') => {
    const copies = openCopies(
      { ...featureHost, instance },
      { name, user: undefined },
      listener,
    ) as Copies;
    await drive(sim, copies.load());
    return copies;
  };
  return {
    sim,
    faults,
    open,
    /** Saves a copy in a page that then closes. */
    async visit(name: string, saved: Saved) {
      const copies = await open('visitor', name);
      await drive(sim, copies.save(saved));
      await sim.run(100);
      copies.close();
    },
    async sleep(days: number) {
      sim.pause('n1');
      await sim.run(days * DAY_MS);
      sim.resume('n1');
      await sim.run(1000);
    },
    save: (copies: Copies, value: Json, count = 0) =>
      drive(sim, copies.save(savedOf(value, count))),
    entries: () => Object.values(sim.store('n1').journals).flat(),
  };
}

/** Counts the reads and writes of every journal that is opened from now on. */
function countOperations(): Record<string, number> {
  const counts: Record<string, number> = {};
  const { open } = MemoryJournals.prototype;
  vi.spyOn(MemoryJournals.prototype, 'open').mockImplementation(function (
    this: MemoryJournals,
    key,
    disk = async (_kind, operation) => operation(),
  ) {
    return open.call(this, key, (kind, operation) => {
      counts[kind] = (counts[kind] ?? 0) + 1;
      return disk(kind, operation);
    });
  });
  return counts;
}

describe('the journal of saved copies', () => {
  it('replaces only the copies that were taken before a save and are not stronger', async () => {
    const { sim, open, save, faults } = await device();
    for (const [page, count] of Object.entries({ weak: 1, strong: 9, skipped: 1, late: 1 }))
      await save(await open(page), page, count);
    const copies = await open('self');
    expect(copies.take((page) => page === 'weak' || page === 'strong')).toHaveLength(2);
    const saving = copies.save(savedOf('self', 5));
    expect(copies.take((page) => page !== 'skipped')).toHaveLength(1);
    await drive(sim, saving);
    await drive(sim, copies.load());
    expect(valuesOf(copies)).toEqual(['skipped']);
    expect(valuesOf(await open('next'))).toEqual(['strong', 'skipped', 'late', 'self']);
    expect(faults).toEqual([]);
  });

  it('keeps a version that was saved after the one that is replaced', async () => {
    const { open, save } = await device();
    const one = await open('one');
    await save(one, 'old');
    const two = await open('two');
    valuesOf(two);
    await save(one, 'new');
    await save(two, 'two');
    expect(valuesOf(await open('next'))).toEqual(['new', 'two']);
  });

  it.each(fixedSeeds(4))(
    'has the last save of each page after any interleaving (%i)',
    async (seed) => {
      const { sim, open, entries, faults } = await device(seed);
      const random = seededRandom(seed, 0);
      const pages = [await open('a'), await open('b'), await open('c')];
      let longest = 0;
      let isEnding = false;
      const work = pages.map(async (copies, page) => {
        for (let count = 1; count <= 300; count += 1) {
          // A page that took another's last copy would be right to replace it.
          isEnding ||= count >= 250;
          if (random() < 0.1) await copies.load().then(() => isEnding || valuesOf(copies));
          await copies.save(savedOf([page, count, `${count}`.padEnd(2000)], count));
          longest = Math.max(longest, entries().join('').length);
        }
      });
      await drive(sim, Promise.all(work));
      const values = valuesOf(await open('next')) as [number, number][];
      expect(values.map(([page, count]) => `${page} ${count}`).sort()).toEqual([
        '0 300',
        '1 300',
        '2 300',
      ]);
      expect(longest).toBeLessThan(100_000);
      expect(faults).toEqual([]);
    },
  );

  it('compacts three different copies of 8 MiB without an entry above 16 MiB', async () => {
    const { sim, open, save, entries, faults } = await device();
    const pages = [await open('a'), await open('b'), await open('c')];
    const large = (name: string) => [name, name.padEnd(8 * MIB)];
    for (let round = 0; round < 3; round += 1) {
      for (const [page, copies] of pages.entries()) {
        await save(copies, large(`${page}.${round}`));
        await sim.run(100);
        const lengths = entries().map(({ length }) => length);
        expect(Math.max(...lengths)).toBeLessThanOrEqual(16 * MIB);
        expect(lengths.reduce((sum, length) => sum + length)).toBeLessThan(50 * MIB);
      }
    }
    expect(entries().some((entry) => entry.startsWith('{"type":"parts"'))).toBe(true);
    const values = valuesOf(await open('next')) as string[][];
    expect(values.map(([name]) => name).sort()).toEqual(['0.2', '1.2', '2.2']);
    expect(faults).toEqual([]);
  });

  it('keeps the latest 32 copies, and reports the loss of another', async () => {
    const { sim, open, save, faults } = await device();
    for (let page = 0; page < 33; page += 1) {
      expect(faults).toEqual([]);
      await save(await open(`page-${page}`), page);
      await sim.run(50);
    }
    expect(faults).toEqual(['storage-failed']);
    expect(valuesOf(await open('next'))).toEqual(Array.from({ length: 32 }, (_, at) => at + 1));
  });

  it('R28: deletes an unused copy rather than an older one that is used', async () => {
    const { sim, open, save } = await device();
    await save(await open('author'), 'document', 1);
    for (const page of range(32)) {
      await save(await open(`page-${page}`), page);
      await sim.run(50);
    }
    expect(valuesOf(await open('next'))).toEqual(['document', ...range(32).slice(1)]);
  });

  it('R28: deletes only the stale copy beside one that is used', async () => {
    const { sim, open, save, visit, sleep, entries } = await device();
    const author = await open('author');
    await save(author, 'document', 1);
    author.close();
    await visit('state', savedOf('stale'));

    await sleep(31);
    await visit('other', savedOf('other'));
    await sim.run(1000);
    expect(
      entries()
        .join()
        .match(/document|stale/g),
    ).toEqual(['document']);
  });

  it('R29a: keeps a malformed copy with work until a page has saved as much', async () => {
    const { sim, open, save, entries } = await device();
    await drive(sim, (await open('bad')).save({ ...savedOf('bad work', 5), backlog: 1 as never }));
    const next = await open('next');
    for (const stake of [0, 4, 5]) {
      await save(next, 'new', stake);
      await sim.run(100);
      expect(entries().join().includes('bad work')).toBe(stake < 5);
    }
  });

  it('R29: discards a malformed copy once, and keeps the others', async () => {
    const { sim, open, save, faults } = await device();
    await save(await open('good'), 'good');
    await drive(sim, (await open('bad')).save({ ...savedOf('bad'), backlog: 1 as never }));
    expect(valuesOf(await open('next'))).toEqual(['good']);
    await sim.run(100);
    expect(valuesOf(await open('last'))).toEqual(['good']);
    expect(faults).toEqual(['storage-corrupt']);
  });

  it('R28: the copy of a page that stays open but idle does not expire', async () => {
    const { sim, open, save, sleep } = await device();
    await save(await open('idle'), 'idle');
    await sim.run(15_000);
    await sleep(20);
    await sleep(20);
    expect(valuesOf(await open('next'))).toEqual(['idle']);
  });

  it('R28: a copy does not expire while it has calls to submit', async () => {
    const { open, visit, sleep, entries } = await device();
    const callers = [{ id: 'a', instance: 'a', user: 'ada' }];
    const backlog = [{ callers, calls: [{ id: 1, name: 'add', from: 0, time: 0 }] }];
    await visit('state', { ...savedOf('waiting'), backlog });
    await sleep(365);
    await visit('other', savedOf('other'));
    const next = await open('next');
    expect(valuesOf(next)).toEqual(['waiting']);
    next.close();

    await visit('state', savedOf('submitted'));
    await sleep(31);
    await visit('other', savedOf('other'));
    expect(entries().join()).not.toMatch(/waiting|submitted/);
  });

  it.each([
    { snapshot: null },
    { snapshot: { stake: { toString: 1, valueOf: 1 } } },
    { backlog: null },
  ])('R28: a malformed copy expires without a fault (%j)', async (fields) => {
    const { visit, sleep, entries, faults } = await device();
    await visit('state', { ...savedOf('malformed'), ...fields } as never);
    await sleep(31);
    await visit('other', savedOf('other'));
    expect(entries().join()).not.toContain('malformed');
    expect(faults).toEqual([]);
  });

  it('R28a: opening a room takes the same operations beside 500 used rooms as beside none', async () => {
    const counts = [];
    for (const roomCount of [1, 500]) {
      const { sim, visit, sleep } = await device();
      for (const room of range(roomCount)) await visit(`room-${room}`, savedOf(room, 1));
      const operations = countOperations();
      for (const days of [1, 31, 31]) {
        await sleep(days);
        await visit('room-0', savedOf('again', 2));
        await visit(`new-${sim.now}`, savedOf('new', 1));
        await sim.run(10_000);
      }
      counts.push({ ...operations });
      vi.restoreAllMocks();
    }
    expect(counts[0]?.['read']).toBeGreaterThan(0);
    expect(counts[1]).toEqual(counts[0]);
  });
});
