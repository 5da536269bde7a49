// Stands in for the feed guide's orders.ts, with its server in memory.
import { type FeedContext, sharedFeed } from '@doyen/core/shared';

export interface Order {
  id: number;
  seq: number;
  user: string;
  item: string;
}

const changes = new EventTarget();

export const server = {
  log: [] as Order[],
  /** While set, the server drops its connections, and refuses new ones in this way. */
  failure: undefined as { retry: boolean } | undefined,
  fail(failure: { retry: boolean }) {
    this.failure = failure;
    changes.dispatchEvent(new Event('change'));
  },
  /** With the `id` of an earlier order, this changes that order. */
  add(user: string, item: string, id?: number) {
    const seq = this.log.length + 1;
    this.log.push({ id: id ?? seq, seq, user, item });
    changes.dispatchEvent(new Event('change'));
  },
  async snapshot(user: string) {
    const own = this.log.filter((order) => order.user === user);
    const latest = new Map(own.map((order) => [order.id, order]));
    return { list: [...latest.values()], cursor: this.log.length };
  },
};

export const orders = sharedFeed(
  'orders',
  ({ key, after, emit, fail, signal }: FeedContext<Order>) => {
    let sent = Number(after ?? server.log.length);
    const send = () => {
      if (server.failure) {
        fail(new Error('The connection closed'), server.failure);
        return;
      }

      for (const order of server.log.slice(sent)) {
        if (order.user === key) emit(order, order.seq);
      }
      sent = server.log.length;
    };

    send();
    changes.addEventListener('change', send);
    signal.onabort = () => changes.removeEventListener('change', send);
  },
  { compare: (a, b) => Number(a) - Number(b) },
);

export async function load(user: string, signal: AbortSignal, show: (list: Order[]) => void) {
  const { list, cursor } = await server.snapshot(user);
  signal.throwIfAborted();
  show(list);
  return cursor;
}
