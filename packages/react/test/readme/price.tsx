import { shared } from '@doyen/core/shared';
import { useShared } from '@doyen/react';
import { useState } from 'react';

export const price = shared(
  'price',
  async ({ publish, fail, signal }) => {
    const socket = new WebSocket('wss://example.com/price'); // runs in one tab
    socket.onmessage = (event) => publish(Number(event.data)); // tabs get the latest value
    socket.onclose = fail; // reconnects with backoff
    addEventListener('online', fail, { signal }); // also on a new network
    signal.onabort = () => socket.close();
    await new Promise((resolve) => socket.addEventListener('open', resolve));
    return { buy: (amount: number) => socket.send(`buy ${amount}`) };
  },
  { keyed: false, initial: 0 },
);

export function Price() {
  const { api, value, error } = useShared(price); // runs in every tab
  const [notice, setNotice] = useState('');
  const buy = () => {
    setNotice('');
    api.buy(1).catch(({ message }) => setNotice(message));
  };
  if (error) return <p role="alert">Prices are unavailable. Reconnecting…</p>;
  return (
    <>
      <button type="button" onClick={buy}>
        Buy at {value}
      </button>
      <output>{notice}</output>
    </>
  );
}
