import type { Journal } from '@doyen/core/store';
import { expect, test, vi } from 'vitest';
import { forgetAll, replicated } from '../../src/replicated/index.ts';
import { CopiesIndex } from '../../src/replicated/runtime/copies/journal-index.ts';
import { drive, simulateMode } from './room.ts';
import { range } from './story.ts';

/**
 * One browser. Its logout page has no room open, and runs the logic of forgetAll() on the simulated
 * disk.
 */
function browser(seed = 1) {
  const faults: string[] = [];
  const sim = simulateMode('devices', {
    seed,
    nodes: 0,
    started: (node) =>
      node.addEventListener('fault', ({ code }) => code.startsWith('storage') && faults.push(code)),
  });
  const logout = sim.add('logout', { device: 'pc' });
  logout.leadership.setCandidacy(false);
  const store = sim.store('logout');
  const { journal } = store.for((callback) => callback());
  const open = (id: string, user = 'ada') =>
    replicated(
      sim.ids.includes(id) ? sim.node(id) : sim.add(id, { device: 'pc' }),
      'list',
      [] as string[],
      {
        user,
        actions: { add: (items, item: string) => items.push(item) },
      },
    );
  return {
    sim,
    store,
    faults,
    open,
    stored: () => JSON.stringify(store.journals),
    add: (id: string, item: string, user?: string) => drive(sim, open(id, user).actions.add(item)),
    /** Stores rooms directly, because opening hundreds would be slow. */
    async fill(count: number) {
      const keys = range(count).map((room) => `copies\n0.${room}`);
      const listing = JSON.stringify(keys.map((key) => [key, 0]));
      const writes = keys.map((key) => journal(key).append('secret'));
      await drive(sim, Promise.all([...writes, journal('copies').append(listing)]));
    },
    forget(override?: (real: Journal, key: string) => Partial<Journal>) {
      const device = {
        open(key: string) {
          const real = journal(key);
          return { ...real, ...override?.(real, key) };
        },
        clock: logout.featureHost.engine.platform,
      };
      return new CopiesIndex(device, () => undefined).forgetAll([]);
    },
  };
}

test.each([0, -3_600_000])(
  'R26a: deletes every copy, and a later room saves with its clock moved by %i ms',
  async (jumpMs) => {
    const { sim, add, forget, store, faults } = browser();
    for (const user of ['ada', 'bob']) {
      await add(user, 'secret', user);
      sim.crash(user);
    }
    await drive(sim, Promise.all([forget(), forget()]));
    expect(Object.keys(store.journals)).toEqual(['copies']);
    sim.add('next', { device: 'pc', clock: { jumpMs } });
    expect(await add('next', 'new')).toBe(1);
    sim.crash('next');
    expect(await add('last', 'newer')).toBe(2);
    expect(faults).toEqual([]);
  },
);

test.each(['keeps running', 'freezes'])(
  'R26a: a page that %s at any point of opening and writing never saves again',
  async (behavior) => {
    for (const step of range(40)) {
      const { sim, open, add, forget, store, stored, faults } = browser(step + 1);
      sim.add('tab', { device: 'pc' });
      await sim.runUntil(() => sim.node('tab').leadership.isSelf);
      const { actions } = open('tab');
      const writing = (async () => {
        for (const count of range(20)) await actions.add(`secret ${count}`);
      })();
      await sim.run(3 * step);
      if (behavior === 'freezes') sim.pause('tab');
      await drive(sim, forget(), 1000);
      if (behavior === 'freezes') sim.resume('tab');
      // The page could be killed at any moment, so deleting the copy again would not be enough.
      for (const _ of range(100)) {
        expect(stored(), `step ${step}`).not.toContain('secret');
        await sim.run(1);
      }
      await drive(sim, writing);
      expect(await add('tab', 'secret')).toBe(21);
      await sim.run(11_000);
      expect([Object.keys(store.journals), faults], `step ${step}`).toEqual([['copies'], []]);
    }
  },
);

test('R26a: a page whose first read comes afterward does not save', async () => {
  const { sim, open, add, forget, store, stored } = browser();
  store.fail('read');
  open('tab');
  await sim.run(100);
  store.fail(null);
  await drive(sim, forget());
  await add('tab', 'secret');
  await sim.run(15_000);
  expect(stored()).not.toContain('secret');
});

test.each(['its own page', 'a later room'])(
  'R26a: empties a journal whose deletion is blocked, and %s deletes it',
  async (who) => {
    const { sim, add, forget, store, stored } = browser();
    await add('tab', 'secret');
    const key = Object.keys(store.journals).find((each) => each !== 'copies');
    await drive(
      sim,
      forget(() => ({ delete: () => new Promise(() => undefined) })),
      2000,
    );
    expect(stored()).not.toContain('secret');
    if (who === 'a later room') sim.crash('tab');
    await add(who === 'a later room' ? 'next' : 'tab', 'more');
    await sim.run(1000);
    expect(stored()).not.toContain('secret');
    expect(Object.keys(store.journals)).not.toContain(key);
  },
);

test('R26a, R29: a later room still saves again after an eviction', async () => {
  const { sim, add, forget, store } = browser();
  await drive(sim, forget());
  await add('tab', 'x');
  store.evict();
  await add('tab', 'y');
  sim.crash('tab');
  expect(await add('next', 'z')).toBe(3);
});

test('R26b: works when the copies have filled the storage', async () => {
  const { sim, add, forget, stored } = browser();
  await add('tab', 'secret');
  const full = (real: Journal) => ({
    append: (entry: string) =>
      stored().includes('secret') ? Promise.reject(new Error('full')) : real.append(entry),
  });
  await drive(sim, forget(full));
  await add('tab', 'secret');
  expect(stored()).not.toContain('secret');
});

test('R26b: deletes 500 rooms from storage that takes 50 ms for each in turn', async () => {
  const { sim, fill, forget, store, stored } = browser();
  await fill(500);
  const { platform } = sim.node('logout').engine;
  let queue = Promise.resolve();
  let indexWrites = 0;
  const slow = (real: Journal, key: string) => ({
    append(entry: string) {
      if (key === 'copies') indexWrites += 1;
      queue = queue.then(() => new Promise((resolve) => platform.timer(resolve, 50)));
      return queue.then(() => real.append(entry));
    },
  });
  await drive(sim, forget(slow));
  expect([Object.keys(store.journals), indexWrites]).toEqual([['copies'], 3]);
  expect(stored()).not.toContain('0.499');
});

test('R26b: a room whose storage hangs does not keep the others from being emptied', async () => {
  const { sim, fill, forget, stored } = browser();
  await fill(100);
  const hung = (_real: Journal, key: string) =>
    key.endsWith('.50') ? { read: () => new Promise<never>(() => undefined) } : {};
  await expect(drive(sim, forget(hung), 21_000)).rejects.toThrow('did not answer');
  expect(stored().match(/secret/g)).toHaveLength(1);
});

test('R26b: rejects as soon for 500 rooms whose storage hangs as for one', async () => {
  const { sim, fill, forget } = browser();
  await fill(500);
  const hung = (_real: Journal, key: string) =>
    key === 'copies' ? {} : { read: () => new Promise<never>(() => undefined) };
  await expect(drive(sim, forget(hung), 21_000)).rejects.toThrow('did not answer');
});

test.each(['read', 'write', 'hang'] as const)(
  'R26b: rejects during "%s", and works afterward',
  async (failure) => {
    const { sim, add, forget, store, stored } = browser();
    await add('tab', 'secret');
    store.fail(failure);
    await expect(drive(sim, forget(), 21_000)).rejects.toThrow(
      /simulated \w+ failure|did not answer/,
    );
    store.fail(null);
    await drive(sim, forget());
    await add('tab', 'secret');
    expect(stored()).not.toContain('secret');
  },
);

test('R26b: does nothing without IndexedDB, and has a coded error if that is blocked', async () => {
  await expect(forgetAll()).resolves.toBeUndefined();
  const cause = new DOMException('Access is denied.', 'SecurityError');
  const open = () => {
    throw cause;
  };
  vi.stubGlobal('indexedDB', { open });
  await expect(forgetAll()).rejects.toMatchObject({ code: 'storage-failed', cause });
});
