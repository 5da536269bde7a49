import { type FeedContext, sharedFeed } from '@doyen/core/shared';
import { EXPIRED, fetchSnapshot, type Order, url } from './api.ts';
import { showOrder, showSnapshot } from './report.ts';

// Runs in the leader. The server replays what follows `after`.
async function connect(run: FeedContext<Order>) {
  const socket = new WebSocket(`${url}&after=${run.after ?? ''}`);
  socket.onmessage = ({ data }) => {
    const order = JSON.parse(data);
    run.emit(order, order.seq); // numbers changes, not orders
  };
  // Reconnects after 10 s of silence. Omit it for a quiet feed.
  socket.addEventListener('message', run.watchdog(10_000));
  socket.onclose = (event) => {
    if (event.code === EXPIRED)
      run.expired(); // reruns onGap
    else run.fail(event); // reconnects with backoff
  };
  run.signal.onabort = () => socket.close();
  await new Promise((resolve) => (socket.onopen = resolve));
}

export const orders = sharedFeed('orders', connect, {
  compare: (a, b) => +a - +b, // the cursors are growing numbers
  keyed: false,
});
// Every tab gets a snapshot, then each later order exactly once.
orders.listen(showOrder, {
  async onGap({ signal }) {
    const snapshot = await fetchSnapshot(signal);
    showSnapshot(snapshot);
    return snapshot.cursor;
  },
});
