import { expect, test } from 'vitest';
import type { Order } from '../src/socket/api.ts';
import { Tally } from '../src/socket/tally.ts';

const orderOf = (id: number): Order => ({ id, item: 'Tea' });

test.each([
  { ids: [41, 42], missed: 0, repeated: 0 },
  { ids: [43, 44], missed: 2, repeated: 0 },
  { ids: [40, 41], missed: 0, repeated: 1 },
  { ids: [41, 42, 42, 45, 46], missed: 2, repeated: 1 },
])('after a snapshot at 40, $ids has $missed missed, $repeated repeated', ({ ids, ...counts }) => {
  const tally = new Tally();
  tally.load({ orders: [orderOf(40)], cursor: 40 });
  for (const id of ids) tally.add(orderOf(id));

  expect(tally).toMatchObject({ received: ids.length, ...counts });
});

test('a new snapshot replaces the orders, but does not erase earlier mistakes', () => {
  const tally = new Tally();
  tally.load({ orders: [orderOf(40)], cursor: 40 });
  for (const id of [42, 42]) tally.add(orderOf(id));

  tally.load({ orders: [50, 49].map(orderOf), cursor: 50 });
  tally.add(orderOf(51));

  expect(tally).toMatchObject({
    missed: 1,
    repeated: 1,
    covered: 8,
    recent: [51, 50, 49].map(orderOf),
  });
});
