// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { cleanup, configure, render, screen, waitFor } from '@testing-library/react';
import { createElement } from 'react';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { orders, server } from './orders.ts';
import { SyncOrders, useOrders } from './orders-query.tsx';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

const snapshot = vi.spyOn(server, 'snapshot');
let client: QueryClient;

beforeEach(() => {
  // Unused queries are collected immediately, instead of after five minutes.
  client = new QueryClient({ defaultOptions: { queries: { gcTime: 0 } } });
  snapshot.mockReset();
  server.log = [];
  server.failure = undefined;
  server.add('ada', 'tea');
  return fakeTabs().close;
});
afterEach(cleanup);

function List({ user }: { user: string }) {
  const { data, isPending } = useOrders(user);
  return createElement('li', null, isPending ? 'Loading' : data?.map(({ item }) => item).join());
}

/** Each route mounts three lists of its own, except for `/help`, which has none. */
function app({ user = 'ada', route = '/' } = {}) {
  const lists = [1, 2, 3].map((key) => createElement(List, { key, user }));
  return createElement(
    QueryClientProvider,
    { client },
    createElement(SyncOrders, { key: user, user }),
    createElement('ul', { key: route }, route !== '/help' && lists),
  );
}

const shown = () => [...document.querySelectorAll('li')].map((list) => list.textContent);
const allShow = (text: string) => waitFor(() => expect(shown()).toEqual([text, text, text]));

test('three components show each order once across route changes, from one snapshot', async () => {
  const { rerender } = render(app());
  await allShow('tea');

  for (let visit = 0; visit < 10; visit += 1) {
    server.add('ada', `before ${visit}`);
    rerender(app({ route: `/${visit}` }));
    server.add('ada', `after ${visit}`);
    await client.invalidateQueries();
    await allShow(server.log.map(({ item }) => item).join());
  }

  expect(snapshot).toHaveBeenCalledOnce();
});

test('an order that changes is replaced in the list', async () => {
  render(app());
  await allShow('tea');

  server.add('ada', 'milk');
  server.add('ada', 'green tea', 1);

  await allShow('green tea,milk');
  expect(snapshot).toHaveBeenCalledOnce();
});

test('the list stays current while no route shows it', async () => {
  const { rerender } = render(app({ route: '/help' }));
  await waitFor(() => expect(snapshot).toHaveResolved());
  client.setQueryData(['unused'], 1);
  await waitFor(() => expect(client.getQueryData(['unused'])).toBeUndefined());

  server.add('ada', 'milk');
  rerender(app());

  await allShow('tea,milk');
});

test('resetQueries() empties the list until the listener mounts again', async () => {
  const { unmount } = render(app());
  await allShow('tea');

  await client.resetQueries();
  server.add('ada', 'milk');
  await allShow('Loading');

  unmount();
  render(app());
  await allShow('tea,milk');
});

test('a failing snapshot shows an alert until a retry succeeds', async () => {
  snapshot.mockRejectedValue(new Error('HTTP 500'));
  render(app());
  await screen.findByRole('alert');
  server.add('ada', 'milk');
  await allShow('Loading');

  snapshot.mockReset();

  await allShow('tea,milk');
  await waitFor(() => expect(screen.queryByRole('alert')).toBeNull());
});

test.each([
  { problem: 'an outage', retry: true },
  { problem: 'a refusal', retry: false },
])('$problem shows an alert until the feed is back, even if it is quiet', async ({ retry }) => {
  render(app());
  await allShow('tea');
  expect(screen.queryByRole('alert')).toBeNull();

  server.fail({ retry });
  await screen.findByRole('alert');
  await allShow('tea');

  server.failure = undefined;
  if (!retry) orders('ada').reopen();
  await waitFor(() => expect(screen.queryByRole('alert')).toBeNull());
});

test('the alert for a failing snapshot outlasts a reconnect', async () => {
  snapshot.mockRejectedValueOnce(new Error('HTTP 500')).mockReturnValue(new Promise(vi.fn()));
  render(app());
  await screen.findByRole('alert');
  const status = () => orders('ada').getSnapshot().status;

  server.fail({ retry: true });
  orders('ada').reopen({ force: true });
  await waitFor(() => expect(status()).toBe('connecting'));
  server.failure = undefined;
  await waitFor(() => expect(status()).toBe('ready'));

  expect(screen.queryByRole('alert')).not.toBeNull();
});

test("the next user never sees the previous one's orders", async () => {
  const { rerender } = render(app());
  await allShow('tea');

  server.add('ada', 'milk');
  rerender(app({ user: 'bob' }));
  expect(shown()).toEqual(['Loading', 'Loading', 'Loading']);
  await allShow('');

  server.add('ada', 'sugar');
  server.add('bob', 'coffee');
  await allShow('coffee');

  rerender(app());
  await allShow('tea,milk,sugar');
});
