import { useListen, useShared } from '@doyen/react';
import { skipToken, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { load, type Order, orders } from './orders.ts';

const upsert = (list: Order[], order: Order) =>
  list.some(({ id }) => id === order.id)
    ? list.map((old) => (old.id === order.id ? order : old))
    : [...list, order];

// Call this in any component. It reads the cache, and never fetches.
export function useOrders(user: string) {
  return useQuery<Order[]>({ queryKey: ['orders', user], queryFn: skipToken });
}

// Render this once, above your routes: <SyncOrders key={user} user={user} />
export function SyncOrders({ user }: { user: string }) {
  const client = useQueryClient();
  const [error, setError] = useState<Error>();
  const { status, error: outage } = useShared(orders(user)); // onError does not report outages
  const write = (update: Order[] | ((list?: Order[]) => Order[] | undefined)) => {
    client.setQueryData<Order[]>(['orders', user], update);
    setError(undefined);
  };

  useOrders(user); // keeps the list in the cache while no route shows it
  useListen(orders(user), (order) => write((list) => list && upsert(list, order)), {
    onGap: ({ signal }) => load(user, signal, write),
    onError: setError,
  });
  // A refusal ends when the feed reopens, which loads no snapshot.
  useEffect(() => (status === 'error' ? () => setError(undefined) : undefined), [status]);

  return error || outage ? <p role="alert">Your orders may be out of date.</p> : null;
}
