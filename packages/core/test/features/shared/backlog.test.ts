import { expect, it } from 'vitest';
import { Backlog, costOf } from '../../../src/features/service/events/backlog.ts';

it.each([
  [1, 32],
  [10, 5],
  [40, 2],
])('H15: a backlog of %i MiB events is full after %i', (mebibytes, count) => {
  const backlog = new Backlog(() => undefined);
  const cost = costOf([new ArrayBuffer(mebibytes * 2 ** 20)]);
  while (!backlog.isFull && backlog.length < 100) backlog.add(cost);
  expect(backlog.length).toBe(count);
});
