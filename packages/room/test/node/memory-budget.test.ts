import { setImmediate as nextTask } from 'node:timers/promises';
import type { Store } from '@doyen/core/store';
import { expect, onTestFinished, test, vi } from 'vitest';
import { heapBytes } from '../../../../test-support/heap.mjs';
import { MemoryBudget } from '../../src/node/memory-budget.ts';
import { footprintOf, footprintOfText } from '../../src/replicated/value/footprint.ts';
import { parseJson } from '../../src/replicated/value/json.ts';
import { MiB, range } from '../replicated/story.ts';

/** Takes about this many MiB once it is parsed. */
const textOf = (size: number) => `[${'[],'.repeat(size * 10_000)}0]`;

/** A process with a heap of this many MiB. */
function createProcess(heapSize = 100) {
  const budget = new MemoryBudget(heapSize * MiB);
  const evicted: string[] = [];
  async function open(roomId: string, size: number, principal = 'ann') {
    const room = { size, weighings: 0 };
    const weigh = () => {
      room.weighings += 1;
      return room.size * MiB;
    };
    const share = budget.open({ roomId, principal, weigh, onEvicted: () => evicted.push(roomId) });
    const stored = { read: async () => [textOf(Math.floor(size))], append: async () => [] };
    const journal = share
      .watch({ journal: () => stored } as unknown as Required<Store>)
      .journal('');
    await journal.read().catch((error) => {
      share.release();
      throw error;
    });
    share.onLoaded();
    return { room, share, journal };
  }

  /** Opens numbered rooms, each of which has a user of its own and takes `size` MiB. */
  async function openMany(prefix: string, count: number, size = 1) {
    const rooms = [];
    for (const at of range(count)) rooms.push(await open(prefix + at, size - 1 / 16, prefix + at));
    return rooms;
  }
  return { budget, open, openMany, evicted };
}

type Room = Awaited<ReturnType<ReturnType<typeof createProcess>['open']>>;

function grow({ room, share }: Room, size: number): void {
  room.size += size;
  share.add(size * MiB);
}

const NO_MEMORY = { code: 'out-of-memory' };

test('D52: the heaviest room of the heaviest user closes, and is not loaded again while it does not fit', async () => {
  const { open, evicted } = createProcess();
  const other = await open('other', 20, 'bob');
  const heavy = await open('heavy', 15);
  await open('light', 10);
  await open('last', 8);
  expect(evicted).toEqual(['heavy']);

  heavy.share.release();
  await expect(open('heavy', 0)).rejects.toMatchObject({ code: 'out-of-memory' });
  other.share.release();
  await open('heavy', 15);
  expect(evicted).toEqual(['heavy']);
});

test('D52: a room that has shrunk is not closed for its old size', async () => {
  const { open, evicted } = createProcess();
  const cleared = await open('cleared', 40);
  cleared.room.size = 0;
  await cleared.journal.append('{}');
  await open('next', 30);
  expect(evicted).toEqual([]);
});

test('D52: many small rooms that overwrite their values do not close a quiet one', async () => {
  const { open, evicted } = createProcess();
  await open('quiet', 10);
  for (const index of range(60)) {
    const { journal } = await open(`small ${index}`, 0);
    await journal.append(textOf(1));
  }
  expect(evicted).toEqual([]);
});

test('D52: a room that grows without saving, as by its sockets, is closed too', async () => {
  const { open, evicted } = createProcess();
  const { room, share } = await open('crowded', 1);
  room.size += 60;
  share.add(60 * MiB);
  expect(evicted).toEqual(['crowded']);
});

test('D52: small writes rarely weigh a room', async () => {
  const { room, journal } = await createProcess().open('room', 10);
  for (const at of range(1000)) await journal.append(JSON.stringify({ at }));
  expect(room.weighings).toBe(1);
});

test.each(['their own users', 'one user'])(
  'D52: empty rooms of %s close before a heavier one in which people work',
  async (users) => {
    const { open, evicted } = createProcess();
    await open('board', 10);
    for (const at of range(55)) {
      const { share } = await open(`note ${at}`, 1, users === 'one user' ? 'ann' : `user ${at}`);
      share.isVacant = true;
    }
    expect(evicted).toHaveLength(18);
    expect(evicted).not.toContain('board');
  },
);

test('D52: a server that is full of people refuses a newcomer', async () => {
  const { open, openMany, evicted } = createProcess();
  await openMany('board', 1, 5);
  await openMany('note', 45);
  await expect(open('late', 0, 'bob')).rejects.toMatchObject(NO_MEMORY);
  expect(evicted).toEqual([]);
});

test('D52: one large write closes one room, and not many small ones', async () => {
  const { openMany, evicted } = createProcess();
  const [pasted] = await openMany('pasted', 1);
  await openMany('note', 49);
  grow(pasted, 4);
  expect(evicted).toEqual(['pasted0']);
});

test("D52: a user with over an eighth of the budget cannot close others' empty rooms", async () => {
  const { open, openMany, evicted } = createProcess();
  for (const { share } of await openMany('note', 40)) share.isVacant = true;
  grow(await open('heavy', 9), 2);
  expect(evicted).toEqual(['heavy']);
});

test('D52a: empty rooms make space for a large journal', async () => {
  const { open, openMany } = createProcess();
  const notes = await openMany('note', 49);
  for (const { share } of notes) share.isVacant = true;
  await expect(open('large', 30)).rejects.toMatchObject(NO_MEMORY);
  for (const { share } of notes) if (share.error) share.release();
  await open('large', 30);
});

test('D52b: rooms get half of what the application leaves', async () => {
  const { budget, open, openMany, evicted } = createProcess();
  await openMany('note', 40);
  budget.onCollection(90 * MiB);
  expect(evicted).toEqual([]);
  budget.onCollection(90 * MiB);
  expect(evicted).toEqual(range(13).map((at) => `note${39 - at}`));
  await expect(open('late', 0, 'bob')).rejects.toMatchObject(NO_MEMORY);
});

test('D52b: what the application may have released closes no room, and stops refusing others', async () => {
  const { budget, open, openMany, evicted } = createProcess();
  const [first] = await openMany('note', 25);
  for (const _ of range(2)) budget.onCollection(75 * MiB);
  grow(first, 2);
  await expect(open('late', 0, 'bob')).rejects.toMatchObject(NO_MEMORY);

  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000);
  onTestFinished(() => clock.mockRestore());
  await open('late', 0, 'bob');
  expect(evicted).toEqual([]);
});

test('D52b: a journal that fits into the heap, but not beside the application, is refused', async () => {
  const { budget, open } = createProcess();
  budget.onCollection(50 * MiB);
  await expect(open('large', 45)).rejects.toThrow('50 MB are used outside rooms');
});

test('D52c: a full server with 16,000 rooms does a bounded amount of work in each task', async () => {
  const { open, openMany, evicted } = createProcess(4000);
  const rooms = await openMany('note', 16_000, 1 / 8 - 1 / 32_768);
  // A thousand of them have grown since they were weighed, which fills the budget.
  for (const room of rooms.slice(0, 1000)) grow(room, 1 / 2048);

  const work = { weighings: 0, reads: 0 };
  const prototype = Object.getPrototypeOf(rooms[0].share);
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'bytes');
  onTestFinished(() => void Object.defineProperty(prototype, 'bytes', { get }));
  Object.defineProperty(prototype, 'bytes', {
    get() {
      work.reads += 1;
      return get.call(this);
    },
  });

  const countWeighings = () => rooms.reduce((total, { room }) => total + room.weighings, 0);
  async function expectBounded(task: () => unknown) {
    Object.assign(work, { weighings: countWeighings(), reads: 0 });
    await task();
    expect(countWeighings() - work.weighings).toBeLessThan(100);
    expect(work.reads).toBeLessThan(12 * rooms.length);
  }

  await expectBounded(() => expect(open('late', 0, 'bob')).rejects.toMatchObject(NO_MEMORY));
  await expectBounded(() => grow(rooms[0], 1));
  while (evicted.length === 0) await expectBounded(nextTask);
  expect(evicted).toEqual(['note0']);
});

test('D52a: a journal that cannot fit is refused, and other rooms stay open', async () => {
  const { open, evicted } = createProcess();
  await open('ordinary', 1);
  await expect(open('huge', 90)).rejects.toThrow('Raise --max-old-space-size');
  expect(evicted).toEqual([]);
});

test('D52a: messages that have yet to run count together, across rooms', async () => {
  const { open } = createProcess();
  const rooms = await Promise.all(range(20).map((at) => open(`${at}`, 0)));
  expect(rooms.filter(({ share }) => share.admits(textOf(10)))).toHaveLength(6);
});

test.each<[string, (at: number) => unknown]>([
  ['cards', (at) => ({ x: at, y: 0.5, color: 'yellow', text: `This is card ${at}` })],
  ['points', (at) => [at + 0.5, at + 0.25]],
  ['nested arrays', () => [[[[[]]]]]],
  ['empty objects', () => ({})],
  ['different keys', (at) => ({ [`k${at}`]: 0 })],
  ['numeric keys', (at) => ({ [at % 1000]: 0 })],
  ['short strings', (at) => `€${at}`],
])('D52: the estimates for %s are close to what they take', (_, create) => {
  // A temporary value of this function could stay alive until it returns.
  const createText = () => JSON.stringify(range(30_000).map(create));
  const load = (text: string) => parseJson(JSON.parse(text), Infinity);
  const text = createText();
  const textEstimate = footprintOfText(text);
  const before = heapBytes().bytes;
  const value = load(text);
  const bytes = heapBytes().bytes - before;

  expect(footprintOf(value) / bytes).toBeGreaterThan(0.8);
  expect(footprintOf(value) / bytes).toBeLessThan(3);
  expect(textEstimate / bytes).toBeGreaterThan(0.7);
});
