import { beforeEach, expect, test, vi } from 'vitest';
import { fetchAfter, type Order } from '../src/socket/api.ts';
import { follow } from '../src/socket/feed.ts';
import { Tally } from '../src/socket/tally.ts';

// A browser repeats or skips an order only if a fault lands just so, which these tests arrange.
const { listen } = vi.hoisted(() => ({ listen: vi.fn() }));
vi.mock('@doyen/core/shared', () => ({ shared: () => ({ listen }) }));
vi.mock('../src/socket/api.ts', () => ({ url: '', fetchAfter: vi.fn() }));

beforeEach(() => void vi.resetAllMocks());

const orderOf = (id: number): Order => ({ id, item: 'Tea' });

test('the code on the first page drops repeats, and fills a gap before later orders', async () => {
  const ids: number[] = [];
  follow(({ id }) => ids.push(id));
  const [listener, { onGap }] = listen.mock.calls[0] ?? [];
  let respond!: (orders: Order[]) => void;
  vi.mocked(fetchAfter).mockReturnValue(new Promise((resolve) => (respond = resolve)));

  for (const id of [1, 2, 1, 2]) listener(orderOf(id));
  onGap();
  for (const id of [5, 6]) listener(orderOf(id));
  await vi.waitFor(() => expect(fetchAfter).toHaveBeenCalledWith(2));
  respond([3, 4, 5].map(orderOf));
  await vi.waitFor(() => expect(ids).toEqual([1, 2, 3, 4, 5, 6]));
});

test('the code on the first page carries on after render() has thrown', async () => {
  const render = vi.fn().mockThrowOnce(new Error('Cannot render'));
  follow(render);
  const [listener] = listen.mock.calls[0] ?? [];
  await expect(listener(orderOf(1))).rejects.toThrow('Cannot render');
  await listener(orderOf(2));
  expect(render).toHaveBeenLastCalledWith(orderOf(2));
});

test('a tally starts at its first order, and counts missed and repeated ones', () => {
  const tally = new Tally();
  for (const id of [41, 42, 42, 45, 46]) tally.add(orderOf(id));
  expect(tally).toMatchObject({ received: 5, missed: 2, repeated: 1 });
});
