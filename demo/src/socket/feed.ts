import { type SharedContext, shared } from '@doyen/core/shared';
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
  socket.addEventListener('message', run.watchdog(10_000));
  socket.onclose = run.fail; // reconnects with backoff
  run.signal.onabort = () => socket.close();
  await new Promise((resolve) => (socket.onopen = resolve));
}
export const feed = shared('orders', connect, { initial: 0 });

// Runs in every tab. A crash or hang can repeat or skip orders.
export function follow(render: (order: Order) => void) {
  let last = 0;
  let queue = Promise.resolve(); // new orders wait for a refetch
  const show = (order: Order) => {
    if (order.id > last) render(order); // drops repeats
    last = Math.max(last, order.id);
  };
  const refetch = async () => (await fetchAfter(last)).forEach(show);
  feed.listen((order) => (queue = queue.then(() => show(order))), {
    onGap: () => (queue = queue.then(refetch)),
  });
}
