import type { SimNode } from '@doyen/core/testing';
import { describe, expect, test, vi } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { codesOf, leaderOf, MiB, outcomeOf } from './story.ts';

type Migrate = (previous: string[], version: number) => unknown;

/** Version 1 of the list wraps it in an object. */
function upgraded(node: SimNode, migrate: Migrate = (items) => ({ items })) {
  return replicated(
    node,
    'list',
    { items: [] as string[] },
    {
      version: 1,
      migrate: migrate as never,
      actions: { add: ({ items }, item: string) => items.push(item) },
    },
  );
}

const broken: Migrate = (items) => {
  items.length = 0;
  throw new Error('bug');
};

describe.each(MODES)('versions (%s)', (mode) => {
  test('R14: the newest code migrates once, takes over and serves older callers', async () => {
    const { sim, add, leader, followers } = await room(mode);
    await add(leader, 'a');
    const migrate = vi.fn<Migrate>((items) => ({ items }));
    const next = upgraded(sim.restart(followers[1]), migrate);
    const seen = new Set<unknown>();
    next.addEventListener('change', () => seen.add(next.value));
    await drive(sim, next.ready());
    await add(leader, 'b');
    await sim.run(10_000);
    expect([...seen]).toEqual([{ items: ['a'] }, { items: ['a', 'b'] }]);
    expect(migrate.mock.calls).toEqual([[['a'], 0]]);
    expect(codesOf(sim, leader, 'fault')).toEqual(['outdated-version']);
    expect(leaderOf(sim, leader)).toBe(followers[1]);
  });

  test('R14: a rolled-back deploy leaves the state intact for the next one', async () => {
    const { sim, list } = await room(mode);
    await drive(sim, upgraded(sim.restart('n3')).actions.add('a'));
    await sim.run(1000);
    for (const id of mode === 'devices' ? ['n3'] : sim.ids) list(sim.restart(id).id);
    await sim.run(15_000);
    expect(await drive(sim, outcomeOf(list('n3').ready()))).toBe('outdated-version');
    for (const id of sim.ids)
      expect(await drive(sim, outcomeOf(list(id).actions.add('old')))).toBe('outdated-version');
    const next = upgraded(sim.restart('n3'));
    await drive(sim, next.actions.add('b'));
    expect(next.value).toEqual({ items: ['a', 'b'] });
  });

  test.each<[string, Migrate]>([
    ['bug', broken],
    ['must be synchronous', async () => Promise.reject(new Error('late'))],
    ['got undefined', () => undefined],
    ['Date', () => [new Date(0)]],
    ['exceeds', () => ['x'.repeat(4 * MiB)]],
  ])('R14: a failed migration changes nothing and can be fixed (%s)', async (text, migrate) => {
    const { sim, add } = await room(mode);
    await add('n1', 'a');
    const next = upgraded(sim.restart('n3'), migrate);
    const call = outcomeOf(next.actions.add('never'));
    await expect(drive(sim, next.ready())).rejects.toThrow(text);
    expect(await call).toBe('migration-failed');
    expect([await add('n2', 'b'), next.isReady]).toEqual([2, false]);
    expect(codesOf(sim, 'n3', 'fault')).toEqual(['migration-failed']);
    await drive(sim, upgraded(sim.node('n3')).ready());
    expect(next.value).toEqual({ items: ['a', 'b'] });
  });

  test('R14: without migrate(), the value carries over', async () => {
    const { sim, add } = await room(mode);
    await add('n1', 'a');
    const next = replicated(sim.restart('n3'), 'list', [], { version: 5, actions: {} });
    await drive(sim, next.ready());
    expect(next.value).toEqual(['a']);
  });

  test('R14: a newer member that is not a candidate waits, and says why', async () => {
    const { sim, add } = await room(mode);
    await add(sim.add('n4', { candidate: false }).id, 'old');
    const next = upgraded(sim.node('n4'));
    await expect(drive(sim, next.actions.add('a'))).rejects.toThrow('with version 1');
    expect([next.isReady, await add('n1', 'b')]).toEqual([false, 2]);
  });
});

describe.each(MODES)('a hot reload (%s)', (mode) => {
  test('keeps the object and the value, and replaces the actions', async () => {
    const { sim, list, leader } = await room(mode);
    const before = list(leader);
    const { add, addLater } = before.actions;
    await drive(sim, add('a'));
    const after = replicated(sim.node(leader), 'list', ['ignored'], {
      actions: { add: (items, item: string) => items.unshift(item), read: (items) => items },
    });
    expect(after).toBe(before);
    expect(after.actions.add).toBe(add);
    const calls = [add('b'), after.actions.read(), outcomeOf(addLater({ item: 'c', ms: 0 }))];
    expect(await drive(sim, Promise.all(calls))).toEqual([2, ['b', 'a'], 'not-found']);
  });

  test.each(['n1', 'n3'])('R14: never shows a new version the old shape (%s)', async (id) => {
    const { sim, add } = await room(mode);
    await add(id, 'a');
    const next = upgraded(sim.node(id));
    expect([next.isReady, next.value]).toEqual([false, { items: [] }]);
    await drive(sim, next.ready());
    expect(next.value).toEqual({ items: ['a'] });
  });

  test('R14: can be reverted after its migration fails', async () => {
    const { sim, list, add } = await room(mode);
    await add('n3', 'a');
    const ready = upgraded(sim.node('n3'), broken).ready();
    expect(await drive(sim, outcomeOf(ready))).toBe('migration-failed');
    await add('n2', 'b');
    await sim.run(2000);
    expect(await add('n3', 'c')).toBe(3);
    expect(list('n3').value).toEqual(['a', 'b', 'c']);
  });
});

describe.each(['tabs', 'devices'] as const)('a leader without the state (%s)', (mode) => {
  async function lazyRoom() {
    const sim = simulateMode(mode, { nodes: 1 });
    await sim.run(4000);
    const log = (id: string) =>
      replicated(sim.node(id), 'log', [] as string[], {
        actions: { sign: (items) => items.push(id) },
      });
    for (const id of ['n2', 'n3', 'n4']) await drive(sim, log(sim.add(id).id).ready());
    await drive(sim, log('n4').actions.sign());
    return { sim, log };
  }

  test('R17: is replaced by a stand-in until it opens the state', async () => {
    const { sim, log } = await lazyRoom();
    expect(leaderOf(sim, 'n4')).toBe('n1');
    await drive(sim, log('n1').actions.sign());
    expect(log('n1').value).toEqual(['n2', 'n1']);
  });

  test.each(['pause', 'freeze', 'crash', 'leave'] as const)(
    'R17: gets another stand-in when the first stops responding (%s)',
    async (fault) => {
      const { sim, log } = await lazyRoom();
      sim[fault]('n2');
      await drive(sim, log('n4').actions.sign(), 6000);
      expect(log('n4').value).toEqual(['n2', 'n3']);
      if (!sim.running.includes('n2')) return;
      sim.resume('n2');
      expect(await drive(sim, log('n2').actions.sign(), 6000)).toBe(3);
    },
  );

  test('R17: can have other states open', async () => {
    const { sim, log } = await lazyRoom();
    await drive(sim, log('n1').ready());
    expect(await drive(sim, listOn(sim, 'n3').actions.add('a'), 1000)).toBe(1);
  });
});
