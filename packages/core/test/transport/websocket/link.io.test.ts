import { expect, it } from 'vitest';
import { Link } from '../../../src/transport/websocket/link.ts';

it('W8: a closing link stops flushing once the peer disconnects', async () => {
  const timers: (() => void)[] = [];
  const socket = Object.assign(new EventTarget(), {
    readyState: 1,
    bufferedAmount: 2 ** 20,
    binaryType: '',
    send: () => undefined,
    close: () => undefined,
  });
  const own = { cluster: 'orders', id: 'ada', instance: 'ada-1' };
  const link = new Link({
    socket: socket as never,
    own,
    secret: undefined,
    isDialer: false,
    timer: (callback) => {
      timers.push(callback);
      return () => undefined;
    },
    events: {
      up: () => undefined,
      message: () => undefined,
      overdue: () => undefined,
      down: () => undefined,
    },
  });
  const data = JSON.stringify({ v: 1, cluster: 'orders', id: 'bob', instance: 'bob-1' });
  socket.dispatchEvent(new MessageEvent('message', { data }));
  for (let count = 0; count < 2; count += 1) link.send(new Uint8Array(100_000), 'data');
  const closed = link.close(1000);
  socket.dispatchEvent(new Event('close'));
  // Fire the pending flush timer. The link must not need another.
  timers.at(-1)?.();
  await closed;
  expect(link.isUp).toBe(true);
});
