// @vitest-environment jsdom
import { type FeedContext, sharedFeed } from '@doyen/core/shared';
import { fakeTabs } from '@doyen/core/testing';
import { useListen, useShared } from '@doyen/react';
import { cleanup, configure, renderHook, waitFor } from '@testing-library/react';
import { useState } from 'react';
import { afterEach, beforeEach, expect, expectTypeOf, test, vi } from 'vitest';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

const orders = sharedFeed(
  'orders',
  ({ key, after, emit }: FeedContext<string>) => {
    if (after === '1') emit(`${key} 2`, 2);
    return { add: (id: number) => emit(`${key} ${id}`, id) };
  },
  { keyed: true },
);

const loads: string[] = [];
function useOrders(user: string) {
  const [list, setList] = useState<string[]>([]);
  useListen(orders(user), (order) => setList((earlier) => [...earlier, order]), {
    onGap({ isExpired }) {
      expectTypeOf(isExpired).toBeBoolean();
      loads.push(user);
      setList([`${user} 1`]);
      return 1;
    },
  });
  return { list, ...useShared(orders(user)) };
}

beforeEach(() => fakeTabs().close);
afterEach(cleanup);

test('H21i: a component loads one snapshot per key, however often it renders', async () => {
  const { result, rerender } = renderHook(useOrders, { initialProps: 'ada' });
  await result.current.api.add(3);
  await waitFor(() => expect(result.current.list).toEqual(['ada 1', 'ada 2', 'ada 3']));
  expect(result.current.status).toBe('ready');

  rerender('bob');
  await waitFor(() => expect(result.current.list).toEqual(['bob 1', 'bob 2']));
  expect(loads).toEqual(['ada', 'bob']);
});

test('H21e: a component without onGap gets new events and their cursors', async () => {
  const listener = vi.fn();
  renderHook(() => useListen(orders('ada'), (order, cursor) => listener(order, cursor)));
  await orders('ada').api.add(7);
  await waitFor(() => expect(listener.mock.calls).toEqual([['ada 7', '7']]));
});

test("H21l: a finished stream calls the latest render's onEnd once", async () => {
  const answer = sharedFeed(
    'answer',
    ({ emit, end }: FeedContext<string>) => {
      emit('Yes', 1);
      end();
    },
    { keyed: false },
  );
  const heard: string[] = [];
  const { rerender } = renderHook(
    (label: string) =>
      useListen(answer, (word) => heard.push(word), {
        onGap: () => 0,
        onEnd: () => heard.push(label),
      }),
    { initialProps: 'first' },
  );

  rerender('second');
  await waitFor(() => expect(heard).toEqual(['Yes', 'second']));
  expect(() => useListen(answer, vi.fn(), { onEnd: true as never })).toThrow('onEnd must be');
});
