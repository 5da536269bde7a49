// The tests of rested rooms wait for the tap, so it must agree with the page in rare orders too.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { tapWire } from './server/wire.ts';

async function connect() {
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  const wire = tapWire();
  const socket = new wire.WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  const receive = (text: string) => socket.emit('message', Buffer.from(text), false);
  return { wire, socket, receive };
}

test("the watchdog's ping before the echo neither hides a rest nor is a keepalive", async () => {
  const { wire, socket, receive } = await connect();
  socket.send('rest 1');
  socket.send('ping');
  receive('rest 1');
  receive('next 0');
  expect([wire.isResting(), wire.hasKeptAlive()]).toEqual([true, false]);
  socket.send('ping');
  receive('next 0');
  expect(wire.hasKeptAlive()).toBe(true);
});

test('a frame before the echo cancels the rest', async () => {
  const { wire, socket, receive } = await connect();
  socket.send('rest 1');
  socket.send(Uint8Array.of(1));
  receive('rest 1');
  expect(wire.isResting()).toBe(false);
});
