import { type SharedContext, shared } from '@doyen/core/shared';
import pLimit from 'p-limit';
import { fetchAfter, type Order, url } from './api.ts';

// Runs in the leader only, and again after each failure.
async function connect(run: SharedContext<number, Order>) {
  const socket = new WebSocket(`${url}&after=${run.previous}`);
  if (run.previous) run.resumed(); // the server replays
  socket.onmessage = ({ data }) => {
    const order = JSON.parse(data);
    run.emit(order); // to every tab
    run.publish(order.id); // the cursor for the next run
  };
  // Reconnects after 10 s of silence. Omit it for a quiet feed.
  socket.addEventListener('message', run.watchdog(10_000));
  socket.onclose = run.fail; // reconnects with backoff
  run.signal.onabort = () => socket.close();
  await new Promise((resolve) => (socket.onopen = resolve));
}
export const feed = shared('orders', connect, { initial: 0 });

// Runs in every tab, and repairs the feed after a crash or hang.
export function follow(render: (order: Order) => void) {
  let last = 0;
  const show = (order: Order) => {
    if (order.id > last) render(order); // a replay can overlap
    last = Math.max(last, order.id);
  };
  const refetch = async () => (await fetchAfter(last)).forEach(show);
  const queue = pLimit(1); // new orders wait for a refetch
  const onGap = () => queue(refetch); // fetchAfter() must retry
  feed.listen((order) => queue(show, order), { onGap });
}
