import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { FRAME_LIMIT_OPTIONS, limitFrames } from '../../src/access/frame-limit.ts';

const MAX_BYTES = 16_384;

/** A frame of zeros in hexadecimal, whose mask is zero too (RFC 6455, section 5.2). */
const frame = (head: string, length = 0) =>
  `${head}${(0x80 | length).toString(16)}${'00'.repeat(4 + length)}`;

/** Connects a client to a limited socket. The clock moves only when a test moves it. */
async function connect() {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const server = new WebSocketServer({
    port: 0,
    host: '127.0.0.1',
    maxPayload: MAX_BYTES,
    ...FRAME_LIMIT_OPTIONS,
  });
  await once(server, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [accepted] = await Promise.all([once(server, 'connection'), once(client, 'open')]);
  const [socket, { socket: stream }] = accepted as [WebSocket, IncomingMessage];
  onTestFinished(() => {
    clock.mockRestore();
    client.terminate();
    socket.terminate();
    server.close();
  });

  const [onFlood, onFrame] = [vi.fn(), vi.fn()];
  limitFrames(socket, stream, { closeCode: 4429, onFlood });
  for (const type of ['message', 'ping', 'pong', 'error']) socket.on(type, onFrame);

  const tcp: Socket = Reflect.get(client, '_socket');
  const write = (hex: string) => tcp.write(hex, 'hex');
  const closed = new Promise((resolve) => socket.on('close', resolve));
  const code = once(client, 'close').then(([closeCode]) => closed.then(() => closeCode));
  return { client, socket, stream, clock, write, code, onFlood, onFrame };
}

test.each([
  ['empty text', frame('81')],
  ['empty binary messages', frame('82')],
  ['pings', frame('89')],
  ['pongs', frame('8a', 125)],
  ['empty fragments', frame('02', 1) + frame('00').repeat(250) + frame('80')],
])('D7e: a flood of %s is cut off, and reported once', async (_, unit) => {
  const { stream, write, code, onFlood, onFrame } = await connect();
  let parsedBytes = 0;
  stream.on('data', ({ length }) => {
    parsedBytes += length;
  });

  write(unit.repeat(1_000_000 / unit.length));
  expect(await code).toBe(4429);
  expect(onFlood).toHaveBeenCalledOnce();
  expect(onFrame.mock.calls.length).toBeLessThan(60);
  expect(parsedBytes).toBeLessThan(10_000);
});

test('D7e: a busy page whose socket is closed gets the reason, and is not reported', async () => {
  const { socket, write, code, onFlood, onFrame } = await connect();
  write(frame('82', 100).repeat(3000));
  socket.close(4503);
  expect(await code).toBe(4503);
  expect(onFlood).not.toHaveBeenCalled();
  expect(onFrame).toHaveBeenCalledTimes(31);
});

test.each([
  ['a flood', frame('8a').repeat(100)],
  ['a close frame', frame('88')],
  ['an invalid frame', frame('8f')],
])('D7e: the server stops reading from a client that keeps sending after %s', async (_, start) => {
  const { stream, write } = await connect();
  write(start + frame('8a').repeat(500_000));
  await expect.poll(() => stream.bytesRead > 1e6 && stream.isPaused()).toBe(true);
  expect(stream.bytesRead).toBeLessThan(2e6);
});

test("D7e: a proxy's pings are all answered, even if a stall delays five minutes of them", async () => {
  const { client, clock, write, onFlood } = await connect();
  const onPong = vi.fn();
  client.on('pong', onPong);
  for (const stalls of [1, 2, 3]) {
    clock.mockReturnValue(stalls * 300_000);
    write(frame('89', 8).repeat(300));
    await expect.poll(() => onPong.mock.calls.length).toBe(stalls * 300);
  }
  expect(onFlood).not.toHaveBeenCalled();
});

test('D7e: an old socket cannot save up for a flood', async () => {
  const { clock, write, code, onFrame } = await connect();
  clock.mockReturnValue(86_400_000);
  write(frame('8a').repeat(5000));
  expect(await code).toBe(4429);
  expect(onFrame).toHaveBeenCalledTimes(601);
});

test('D7e: a burst of messages passes, even if a proxy splits them into fragments', async () => {
  const { client, write, code, onFrame } = await connect();
  const largest = frame('02', 64) + frame('00', 64).repeat(255) + frame('80');
  const smallest = frame('02', 1) + frame('80');
  write(largest.repeat(50) + smallest.repeat(5000));
  client.close(1000);
  expect(await code).toBe(1000);
  expect(onFrame).toHaveBeenCalledTimes(5050);
});
