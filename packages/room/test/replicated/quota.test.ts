import { afterEach, expect, test, vi } from 'vitest';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { drive, room } from './room.ts';
import { codesOf, outcomeOf, range } from './story.ts';

const LARGE = 'x'.repeat(20_000);

afterEach(() => void vi.restoreAllMocks());

/** Tabs whose journal refuses any write that is longer than `quota.room`. */
async function roomWithQuota(seed = 1) {
  const quota = { room: 10_000, refusals: 0 };
  const { open } = MemoryJournals.prototype;
  vi.spyOn(MemoryJournals.prototype, 'open').mockImplementation(function (
    this: MemoryJournals,
    ...args
  ) {
    const journal = open.apply(this, args);
    const limit =
      <Result>(write: (text: string) => Promise<Result>) =>
      async (text: string) => {
        if (text.length <= quota.room) return write(text);
        quota.refusals += 1;
        throw new DOMException('No space is left.', 'QuotaExceededError');
      };
    return { ...journal, append: limit(journal.append), compact: limit(journal.compact) };
  });
  return { quota, ...(await room('tabs', { seed })) };
}

test('R20a: only the call that exceeds the quota rejects, although it shares a step', async () => {
  const { sim, list, leader, followers } = await roomWithQuota();
  const calls = [leader, ...followers].flatMap((id) =>
    [`${id} first`, LARGE, `${id} last`].map((item) => outcomeOf(list(id).actions.add(item))),
  );
  const outcomes = await drive(sim, Promise.all(calls), 500);
  const perTab = [expect.any(Number), 'storage-failed', expect.any(Number)];
  expect(outcomes).toEqual([...perTab, ...perTab, ...perTab]);
  await sim.run(500);
  for (const id of sim.ids) {
    expect(list(id).preview).toHaveLength(6);
    expect(list(id).value.filter((item) => item.startsWith(id))).toEqual([
      `${id} first`,
      `${id} last`,
    ]);
  }
});

test('R20a: calls reject while nothing fits, and work again once there is room', async () => {
  const { sim, list, add, quota, leader, followers } = await roomWithQuota();
  quota.room = 0;
  for (const id of sim.ids)
    expect(await drive(sim, outcomeOf(list(id).actions.add('a')), 200)).toBe('storage-failed');
  expect(codesOf(sim, leader, 'fault')).toEqual(['storage-failed']);
  quota.room = Infinity;
  expect(await add(followers[0], 'b')).toBe(1);
});

test('R20a: a timer that does not fit waits for room, and blocks no call', async () => {
  const { sim, list, quota, leader } = await roomWithQuota();
  quota.room = Infinity;
  await drive(sim, list(leader).actions.addLater({ item: LARGE, ms: 1000 }));
  quota.room = 10_000;
  await sim.run(5500);
  expect(quota.refusals).toBeLessThan(7);
  for (const index of range(50)) await drive(sim, list(leader).actions.add(`${index}`), 200);
  quota.room = Infinity;
  await sim.run(2000);
  expect(list(leader).value.slice(50)).toEqual([LARGE]);
});

test('R20a: calls commit while a checkpoint does not fit', async () => {
  const { sim, list, quota, leader } = await roomWithQuota();
  for (const _ of range(30)) await drive(sim, list(leader).actions.add('x'.repeat(4000)), 200);
  expect(quota.refusals).toBeGreaterThan(0);
});

test.each(range(30))(
  'R20a: a rejected call stays undone across a failover (%i)',
  async (delayMs) => {
    const { sim, list, add, quota, leader, followers } = await roomWithQuota(delayMs + 1);
    const [caller] = followers;
    const calls = ['a', LARGE, 'b'].map((item) => outcomeOf(list(caller).actions.add(item)));
    await sim.run(delayMs);
    quota.room = Infinity;
    if (delayMs % 2) sim.crash(leader);
    else sim.pause(leader);
    const [, outcome] = await drive(sim, Promise.all(calls));
    if (delayMs % 2 === 0) sim.resume(leader);
    await sim.run(2000);
    await add(caller, 'c');
    const large = outcome === 'storage-failed' ? [] : [LARGE];
    expect(list(caller).value).toEqual(['a', ...large, 'b', 'c']);
  },
);
