import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';

const DAY_MS = 24 * 60 * 60 * 1000;

/** One laptop, on which tabs come and go. */
function laptop() {
  const faults: string[] = [];
  const sim: Simulation = simulateMode('devices', {
    nodes: 0,
    started: (node) => node.addEventListener('fault', ({ code }) => faults.push(code)),
  });
  const list = (id: string, name = 'list', options: { persist?: boolean; version?: number } = {}) =>
    replicated(sim.node(id), name, [] as string[], {
      ...options,
      actions: {
        add: (items, item: string) => items.push(item),
        refuse(_items, item: string) {
          throw new Error('Refused', { cause: item });
        },
      },
    });
  const start = (id: string, day = 0) =>
    sim.add(id, { device: 'laptop', clock: { jumpMs: day * DAY_MS } });
  const store = () => sim.store(sim.ids[0] as string);
  return {
    sim,
    faults,
    list,
    start,
    store,
    stored: () => JSON.stringify(store().journals),
    add: (id: string, item: string, name?: string) => drive(sim, list(id, name).actions.add(item)),
    /** Leaves the room unused, but with `item` in its log. */
    refuse: (id: string, item: string, name?: string, version = 0) =>
      expect(drive(sim, list(id, name, { version }).actions.refuse(item))).rejects.toThrow(
        'Refused',
      ),
    async read(id: string, name?: string) {
      await drive(sim, list(id, name).ready());
      await sim.run(1000);
      return list(id, name).value;
    },
  };
}

describe('saved copies', () => {
  it('R21: a call resolves only once it is saved, and a new page replaces the copy', async () => {
    const { sim, start, add, read, stored, faults } = laptop();
    for (const id of ['page-a', 'page-b', 'page-c']) {
      start(id);
      await add(id, `from ${id}`);
      expect(stored()).toContain(`from ${id}`);
      sim.crash(id);
    }
    start('last');
    expect(await read('last')).toEqual(['from page-a', 'from page-b', 'from page-c']);
    expect(faults).toEqual([]);
  });

  it('a waiting tab takes over with the latest copy of a tab that it has never met', async () => {
    const { sim, start, list, add, read } = laptop();
    start('a');
    await add('a', 'early');
    start('b').leadership.setCandidacy(false);
    sim.net.partition([['a'], ['b']]);
    list('b');
    await sim.run(5000);
    await add('a', 'late');
    sim.crash('a');
    sim.node('b').leadership.setCandidacy(true);
    expect(await read('b')).toEqual(['early', 'late']);
  });

  it('keeps devices apart', async () => {
    const { sim, start, add, read } = laptop();
    start('a');
    await add('a', 'x');
    sim.crash('a');
    sim.add('phone');
    expect(await read('phone')).toEqual([]);
  });

  it('R26: forget() and persist: false leave nothing of a state, and keep the others', async () => {
    const { sim, start, add, list, store, stored, faults } = laptop();
    start('a');
    await add('a', 'kept', 'other');
    const keys = Object.keys(store().journals);
    await add('a', 'secret');
    const [key] = Object.keys(store().journals).filter((each) => !keys.includes(each));
    await drive(sim, list('a').forget());
    expect(stored()).toContain('kept');
    expect(stored()).not.toContain('secret');
    expect(stored()).not.toContain(key?.slice(-16));
    sim.crash('a');
    start('b');
    await drive(sim, list('b', 'other', { persist: false }).actions.add('unsaved'));
    await sim.run(15_000);
    expect(store().journals).toEqual({});
    expect(faults).toEqual([]);
  });

  it('R26: forget() waits for a write in progress, and rejects if it cannot delete', async () => {
    const { sim, start, add, list, store } = laptop();
    start('a');
    await add('a', 'x');
    const state = list('a');
    store().fail('hang');
    state.actions.add('y').catch(() => undefined);
    await sim.run(100);
    await expect(drive(sim, state.forget(), 11_000)).rejects.toMatchObject({
      code: 'storage-failed',
    });
    store().fail(null);
    await drive(sim, state.forget());
    await sim.run(15_000);
    expect(store().journals).toEqual({});
  });

  it("R29: a sibling tab survives another's forget() without a fault", async () => {
    const { sim, start, add, list, read, faults } = laptop();
    start('a');
    start('b');
    list('b');
    await add('a', 'x');
    await sim.run(1000);
    await drive(sim, list('a').forget());
    await add('b', 'y');
    sim.crash('a');
    sim.crash('b');
    start('c');
    expect(await read('c')).toEqual(['x', 'y']);
    expect(faults).toEqual([]);
  });
});

describe('expiry', () => {
  it('R28: a used room survives ten years, in which other rooms are opened', async () => {
    const { sim, start, add, read, faults } = laptop();
    start('a');
    await add('a', 'old');
    sim.crash('a');
    start('b', 31);
    await read('b', 'other');
    sim.crash('b');
    start('c', 3650);
    expect(await read('c')).toEqual(['old']);
    expect(faults).toEqual([]);
  });

  it('R28: so does the copy of a guest who only watched, and was then left alone', async () => {
    const { sim, start, add, read } = laptop();
    sim.add('phone');
    start('a');
    await read('a');
    await add('phone', 'old');
    await sim.run(1000);
    sim.crash('phone');
    await sim.run(60_000);
    sim.crash('a');
    start('b', 365);
    expect(await read('b')).toEqual(['old']);
  });

  it.each([
    [29, true],
    [31, false],
  ])('R28: an unused room that is opened after %i days is kept: %s', async (day, isKept) => {
    const { sim, start, refuse, read, stored } = laptop();
    start('a');
    await refuse('a', 'old');
    sim.crash('a');
    start('b', day);
    await read('b');
    expect(stored().includes('\\"old\\"')).toBe(isKept);
  });

  it('R28: deletes an unused room that is never opened again', async () => {
    const { sim, start, add, refuse, list, store, faults } = laptop();
    start('a');
    await refuse('a', 'old');
    sim.crash('a');
    start('b', 31);
    await add('b', 'new', 'other');
    await drive(sim, list('b', 'other').forget());
    await sim.run(1000);
    expect(store().journals).toEqual({});
    expect(faults).toEqual([]);
  });

  it('R28: deletes each unused copy of a room on its own day', async () => {
    const { sim, start, add, refuse, stored } = laptop();
    start('newer');
    await refuse('newer', 'day 0', 'list', 2);
    await sim.run(1000);
    sim.crash('newer');
    start('older', 20);
    await refuse('older', 'day 20');
    sim.crash('older');
    const visit = async (day: number) => {
      start(`visit-${day}`, day);
      await add(`visit-${day}`, 'x', 'other');
      await sim.run(1000);
      sim.crash(`visit-${day}`);
      return new Set(stored().match(/day \d+/g));
    };
    expect(await visit(29)).toEqual(new Set(['day 0', 'day 20']));
    expect(await visit(31)).toEqual(new Set(['day 20']));
    expect(await visit(51)).toEqual(new Set());
  });
});

describe('failing storage', () => {
  it.each(['write', 'torn', 'hang'] as const)(
    'R29: reports "%s" once, continues in memory, and saves when it ends',
    async (failure) => {
      const { sim, start, add, list, read, store, faults } = laptop();
      start('a');
      await add('a', 'before');
      store().fail(failure);
      await drive(sim, list('a').actions.add('first'), 3500);
      expect(faults).toEqual(['storage-failed']);
      await sim.run(60_000);
      await drive(sim, list('a').actions.add('second'), 1);
      store().fail(null);
      await sim.run(5000);
      sim.crash('a');
      start('b');
      expect(await read('b')).toEqual(['before', 'first', 'second']);
      expect(faults).toEqual(['storage-failed']);
    },
  );

  it.each(['read', 'hang'] as const)(
    'R29: starts without a copy during "%s", and merges it afterward',
    async (failure) => {
      const { sim, start, add, list, read, store, faults } = laptop();
      start('a');
      await add('a', 'old');
      sim.crash('a');
      store().fail(failure);
      start('b');
      await drive(sim, list('b').actions.add('new'), 5000);
      expect(faults).toEqual(['storage-failed']);
      store().fail(null);
      await sim.run(10_000);
      expect([...(await read('b'))].sort()).toEqual(['new', 'old']);
    },
  );

  it('R29: reports an eviction, and saves everything again', async () => {
    const { sim, start, add, read, store, faults } = laptop();
    start('a');
    await add('a', 'x');
    store().evict();
    await add('a', 'y');
    expect(faults).toEqual(['storage-failed']);
    sim.crash('a');
    start('b');
    expect(await read('b')).toEqual(['x', 'y']);
  });

  it('R29: keeps what precedes a damaged entry, and repairs the journal', async () => {
    const { sim, start, add, read, store, faults } = laptop();
    start('a');
    await add('a', 'intact');
    await add('a', 'last');
    sim.crash('a');
    store().corrupt();
    start('b');
    await add('b', 'after');
    expect(new Set(faults.splice(0))).toEqual(new Set(['storage-corrupt']));
    sim.crash('b');
    start('c');
    expect(await read('c')).toEqual(expect.arrayContaining(['intact', 'after']));
    expect(faults).toEqual([]);
  });
});
