import type { Store } from '@doyen/core/store';
import { expect, test } from 'vitest';
import { heapBytes } from '../../../../test-support/heap.mjs';
import { MemoryBudget } from '../../src/node/memory-budget.ts';
import { footprintOf, footprintOfText } from '../../src/replicated/value/footprint.ts';
import { parseJson } from '../../src/replicated/value/json.ts';
import { MiB, range } from '../replicated/story.ts';

/** Takes about this many MiB once it is parsed. */
const textOf = (size: number) => `[${'[],'.repeat(size * 10_000)}0]`;

/** A process with a heap of 100 MiB. */
function createProcess() {
  const budget = new MemoryBudget(100 * MiB);
  const evicted: string[] = [];
  async function open(roomId: string, size: number, principal = 'ann') {
    const room = { size, weighings: 0 };
    const weigh = () => {
      room.weighings += 1;
      return room.size * MiB;
    };
    const share = budget.open({ roomId, principal, weigh, onEvicted: () => evicted.push(roomId) });
    const stored = { read: async () => [textOf(size)], append: async () => [] };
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
  return { open, evicted };
}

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
