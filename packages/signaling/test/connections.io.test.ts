import { createServer, Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { roomIdOf } from '../src/index.ts';
import { createSignalingServer, type SignalingServerOptions } from '../src/node/server.ts';
import { until } from './once.ts';
import { RawSocket, rawExchange, upgradeOf } from './raw-socket.ts';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

const NO_ROOM = upgradeOf('/v1/none');

test('S10: closes a rejected upgrade even if the client keeps its side open', async () => {
  const { port, connections } = await attached();
  const client = caller(port, { allowHalfOpen: true });
  client.write(NO_ROOM);
  client.resume();
  await new Promise((resolve) => client.once('end', resolve));
  await until(async () => (await connections()) === 0);
});

test('S10: closes a rejected upgrade even if the client never reads', async () => {
  const { port, connections } = await attached();
  const client = caller(port);
  client.pause();
  client.write(`GET /page HTTP/1.1\r\nHost: x\r\n\r\n${NO_ROOM}`);
  await until(async () => (await connections()) === 1);
  await until(async () => (await connections()) === 0);
});

test('S10: a partial request times out after helloTimeoutMs', async () => {
  const { port } = await listening({ limits: { helloTimeoutMs: 100 } });
  expect(await rawExchange(port, 'GET /v1/rooms')).toContain('408 Request Timeout');
});

test('S10: one address cannot exhaust the connection limit', async () => {
  const listen = vi.spyOn(Server.prototype, 'listen');
  undo.push(() => listen.mockRestore());
  const { port } = await listening({ limits: { maxSocketsPerIp: 2 } });
  let refused = 0;
  for (let i = 0; i < 6; i += 1)
    caller(port).once('close', () => {
      refused += 1;
    });
  await until(() => refused === 2);
  // No second loopback address exists everywhere: macOS lacks 127.0.0.2, and many containers lack
  // ::1.
  (listen.mock.contexts[0] as Server).prependOnceListener('connection', (socket) =>
    Object.defineProperty(socket, 'remoteAddress', { value: '192.0.2.7' }),
  );
  const other = caller(port);
  other.write('GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n');
  const answer = await new Promise((resolve) => other.once('data', resolve));
  expect(String(answer)).toContain('200 OK');
});

test.each([
  ['IPv4', (port: number) => `192.0.2.7:${port}`],
  ['IPv6', (port: number) => `[2001:db8::7]:${port}`],
])('S10: ignores the port that a proxy appends to an %s address', async (_, from) => {
  let port = 50_000;
  const { url } = await listening({
    address: () => from(++port),
    limits: { maxSocketsPerIp: 2 },
  });
  const open = (): RawSocket => new RawSocket(`${url}/rooms/${roomIdOf('ports')}`);
  await open().enter();
  await open().enter();
  expect(await open().closed).toBe(4429);
});

// Padding each byte of a message to a full read could also make the server retain all those reads.
test.each([
  ['pongs inside a message', [frame(0x01, 1), ...Array(500).fill(frame(0x8a, 125))]],
  ['pings', Array(500).fill(frame(0x89, 0))],
])('S10b: a flood of %s is cut off and logged, in every phase', async (_, frames) => {
  const reasons: unknown[] = [];
  const { url } = await listening({
    authorize: ({ token }) => token !== 'slow' || new Promise<boolean>(() => undefined),
    log: ({ type, reason }) => void (type === 'refused' && reasons.push(reason)),
  });

  for (const phase of ['new', 'authorizing', 'joined']) {
    const raw = new RawSocket(`${url}/rooms/${roomIdOf('floods')}`);
    undo.push(() => raw.socket.terminate());
    await raw.waitFor('welcome');
    if (phase === 'authorizing') raw.send({ type: 'hello', token: 'slow' });
    if (phase === 'joined') await raw.enter({ token: 'quick' });

    Reflect.get(raw.socket, '_socket').write(Buffer.concat(frames));
    expect(await raw.closed).toBe(4429);
  }
  expect(reasons).toEqual(['flood', 'flood', 'flood']);
});

/** A masked frame of zeros, whose mask is zero too. */
function frame(head: number, length: number): Buffer {
  return Buffer.concat([Buffer.from([head, 0x80 | length]), Buffer.alloc(4 + length)]);
}

/** Attaches signaling to an HTTP server whose page is larger than a socket's buffers. */
async function attached() {
  const server = createServer((_request, response) => response.end(Buffer.alloc(32 * 1024 * 1024)));
  createSignalingServer().attach(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  undo.push(() => server.close());
  return { port: (server.address() as AddressInfo).port, connections: () => countOf(server) };
}

async function listening(options: SignalingServerOptions) {
  const server = createSignalingServer(options);
  undo.push(() => server.close());
  return server.listen();
}

function caller(port: number, options: object = {}): Socket {
  const socket = connect({ port, host: '127.0.0.1', ...options });
  // A connection reset is expected.
  socket.on('error', () => undefined);
  undo.push(() => socket.destroy());
  return socket;
}

const countOf = (server: Server): Promise<number> =>
  new Promise((resolve, reject) =>
    server.getConnections((error, count) => (error ? reject(error) : resolve(count))),
  );
