import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { Duplex } from 'node:stream';
import { createSignalingServer } from '@doyen/signaling/node';
import pg from 'pg';
import { createServer as createVite } from 'vite';
import { expect, type TestContext, test, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { durableRoom } from '../../src/cloudflare/index.ts';
import { joinRoom } from '../../src/index.ts';
import { createRoomServer, type RoomServerOptions, roomIdOf } from '../../src/node/index.ts';
import { createFolder, knock, SOON, visitorsOf } from '../server/site.ts';

const actions = { add: (list: string[], item: string) => list.push(item) };
const LIST = { initial: [] as string[], actions, authorize: () => true };

async function setUp(
  context: TestContext,
  options: Partial<RoomServerOptions<string[], typeof actions>> = {},
) {
  const http = createServer((_request, response) => response.end('the app'));
  const directory = createFolder(context);
  const onError = vi.fn();
  const rooms = createRoomServer({ ...LIST, directory, onError, ...options });
  rooms.attach(http);
  await once(http.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(async () => {
    await rooms.close();
    http.close().closeAllConnections();
  });
  const { port } = http.address() as AddressInfo;
  /** Resolves to `open`, or to the error with the response's status. */
  async function dial(path: string, protocol?: string) {
    const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, protocol);
    const result = await once(socket, 'open').then(() => 'open', String);
    socket.terminate();
    return result;
  }
  return { http, rooms, directory, port, onError, dial, ...visitorsOf(port, context) };
}

test("D44: attach() leaves the app's routes and sockets alone, and those of signaling and Vite", async (context) => {
  const { http, directory, port, host, visit, dial, onError } = await setUp(context);
  const signaling = createSignalingServer();
  signaling.attach(http);
  const own = new WebSocketServer({ noServer: true });
  http.on('upgrade', (request, socket, head) => {
    if (request.url === '/rooms/a/chat') own.handleUpgrade(request, socket, head, () => undefined);
  });
  const server = { middlewareMode: true, hmr: { server: http }, watch: null };
  const vite = await createVite({ root: directory, configFile: false, logLevel: 'silent', server });
  context.onTestFinished(async () => void (await Promise.all([vite.close(), signaling.close()])));

  expect(await (await fetch(`http://${host}/rooms/list`)).text()).toBe('the app');
  expect(await dial('/rooms/a/chat')).toBe('open');
  expect(await dial(`/v1/rooms/${roomIdOf('list')}`)).toBe('open');
  expect(await dial('/', 'vite-hmr')).toBe('open');
  // No listener handles this socket's path. Resetting it must not cause an uncaught exception.
  const stray = connect(port, '127.0.0.1');
  stray.write(
    'GET /stray HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
  );
  const [, socket] = await once(http, 'upgrade');
  stray.resetAndDestroy();
  await new Promise((resolve) => socket.resume().on('close', resolve));
  expect(await (await visit('ann')).actions.add('x', { final: true })).toBe(1);
  expect(onError).not.toHaveBeenCalled();
});

test('D44: as the only listener, it refuses other upgrades, and after close() its own', async (context) => {
  const { rooms, dial, http } = await setUp(context, { path: '/api/live' });
  expect(await dial('/api/live/list?a=/b')).toBe('open');
  for (const path of ['/rooms/list', '/api/live', '/api/live/%ff', '//api/live/list'])
    expect(await dial(path)).toContain('404');
  await Promise.all([rooms.close(), rooms.close()]);
  expect(http.listenerCount('upgrade')).toBe(0);
  await expect(rooms.deleteRoom(roomIdOf('list'))).rejects.toThrow('has been closed');
});

test('D44: a socket that every listener ignores is closed after 30 s', async (context) => {
  const { http, dial } = await setUp(context);
  const own = new WebSocketServer({ noServer: true });
  http.on('upgrade', (request, socket, head) => {
    if (request.url === '/chat') own.handleUpgrade(request, socket, head, () => undefined);
  });
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  context.onTestFinished(() => void vi.useRealTimers());
  const chat = new WebSocket(`ws://127.0.0.1:${(http.address() as AddressInfo).port}/chat`);
  const [[, wanted]] = await Promise.all([once(http, 'upgrade'), once(chat, 'open')]);
  const stray = dial('/stray');
  await once(http, 'upgrade');
  vi.advanceTimersByTime(30_000);
  expect([await stray, wanted.destroyed]).toEqual([expect.stringContaining('hang up'), false]);
  chat.terminate();
});

test("says what to do if the app's own WebSocketServer refuses a room's socket", async (context) => {
  const { http, dial, onError } = await setUp(context);
  new WebSocketServer({ server: http, path: '/chat' });
  expect(await dial('/rooms/list')).toContain('400');
  await expect.poll(() => String(onError.mock.calls)).toContain('noServer: true');
});

test.for([
  ['ends later, as Next.js does', (socket: Duplex) => setTimeout(() => socket.end(), 100)],
  ['destroys', (socket: Duplex) => socket.destroy()],
] as const)(
  'D35: names the cure for a socket that another listener %s',
  async ([, close], context) => {
    const { http, intrude, onError, rooms } = await setUp(context);
    http.on('upgrade', (_, socket) => close(socket));
    await intrude([]).then(({ code }) => code, String);
    await expect.poll(() => String(onError.mock.calls), SOON).toMatch(/Next\.js.*path option/);
    await expect.poll(() => rooms.stats().sockets, SOON).toBe(0);
  },
);

test("D35: a second server on the same path is named, but an app's traffic counter is no conflict", async (context) => {
  const { http, onError, dial } = await setUp(context);
  http.on('connection', (socket) => socket.on('data', vi.fn()));
  expect([await dial('/rooms/list'), onError.mock.calls]).toEqual(['open', []]);
  const second = createRoomServer({ ...LIST, directory: createFolder(context), onError });
  context.onTestFinished(() => second.close());
  second.attach(http);
  // This waits for the second folder's lock.
  await second.read(roomIdOf('list'));
  await dial('/rooms/list');
  await expect.poll(() => String(onError.mock.calls), SOON).toContain('another createRoomServer()');
});

test('D35: a client that has given up is not blamed on another listener', async (context) => {
  const { http, onError, dial } = await setUp(context);
  // Like a TLS socket, this one ends its own side once the client has.
  const socket = new Duplex({ allowHalfOpen: false, read: vi.fn(), write: vi.fn() });
  socket.resume().push(null);
  await once(socket, 'close');
  http.emit('upgrade', { url: '/rooms/list', headers: {}, socket }, socket, Buffer.alloc(0));
  expect([await dial('/rooms/list'), onError.mock.calls]).toEqual(['open', []]);
});

test('D34: a repeated error is reported once per period, even if it is not an Error', async (context) => {
  const site = await setUp(context, { authorize: () => Promise.reject({ message: 'Down' }) });
  for (let count = 0; count < 10; count++) await knock(site, {});
  expect([1, 2]).toContain(site.onError.mock.calls.length);
});

test('D35: sockets for unknown paths are reported at a bounded rate, also beside another listener', async (context) => {
  const { http, dial, onError } = await setUp(context);
  http.once('upgrade', (_, socket) => context.onTestFinished(() => void socket.destroy()));
  void dial('/rooms/a/b?token=secret');
  await expect.poll(() => String(onError.mock.calls), SOON).toMatch(/"\/rooms\/a\/b".*proxy_pass/);
  for (let count = 0; count < 20; count++) await dial(`/${count}`);
  expect(onError).toHaveBeenCalledTimes(5);
});

test('D40: a second server for the same folder is told immediately, and can follow one that closes', async (context) => {
  const { rooms, directory } = await setUp(context);
  const second = createRoomServer({ ...LIST, directory });
  context.onTestFinished(() => second.close());
  await expect(second.listen()).rejects.toThrow(/in this process.*its own directory/);
  const [, { port }] = await Promise.all([rooms.close(), second.listen()]);
  expect((await knock(visitorsOf(port, context), {})).answer).toBe('greeted');
});

test('listen() can be called again after it has failed', async (context) => {
  const taken = await setUp(context);
  const rooms = createRoomServer({ ...LIST, directory: createFolder(context) });
  context.onTestFinished(() => rooms.close());
  await expect(rooms.listen({ port: taken.port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  const { port } = await rooms.listen();
  expect((await knock(visitorsOf(port, context), {})).answer).toBe('greeted');
  await expect(rooms.listen()).rejects.toThrow('already called');
});

test('D43: an outsider can neither pose as an instance nor choose its address', async (context) => {
  const authorize = vi.fn(() => true);
  const site = await setUp(context, { authorize });
  const ann = await site.visit('ann');
  const purposeOf = (purpose: object) => encodeURIComponent(JSON.stringify(purpose));
  for (const id of ['', 'undefined', crypto.randomUUID()]) {
    const headers = { 'doyen-instance': id, 'doyen-purpose': purposeOf({ type: 'vacate' }) };
    await expect(site.intrude([], { headers })).rejects.toThrow('403');
  }
  const visit = { type: 'visit', address: '192.0.2.1', host: 'evil.example' };
  await knock(site, {}, { headers: { 'doyen-purpose': purposeOf(visit) } });
  expect(authorize).toHaveBeenLastCalledWith(expect.objectContaining({ address: '127.0.0.1' }));
  await ann.actions.add('still here', { final: true });
});

test('D32: close() reports the last change', async (context) => {
  const onChange = vi.fn();
  const { rooms, visit } = await setUp(context, { onChange });
  const ann = await visit('ann');
  for (const item of ['a', 'b', 'c']) await ann.actions.add(item);
  await rooms.close();
  expect(onChange.mock.lastCall?.[0].value).toEqual(['a', 'b', 'c']);
});

test('D31b: a wildcard in origins is an error as either server starts', () => {
  const options = { ...LIST, origins: ['https://*.vercel.app'] };
  expect(() => createRoomServer(options)).toThrow('createRoomServer(): origins are exact');
  expect(() => durableRoom(() => options)).toThrow('durableRoom(): origins are exact');
});

test('refuses invalid options and arguments', async (context) => {
  const create = (options: object) => () => createRoomServer({ ...LIST, ...options });
  expect(create({ authorize: undefined })).toThrow(/authorize must be a function/);
  expect(create({ onChange: 1 })).toThrow(TypeError);
  expect(create({ secret: 'a' })).toThrow(/unknown option "secret"/);
  expect(create({ origins: ['app.example'] })).toThrow(/origins\[0\]/);
  expect(create({ path: 'rooms/' })).toThrow(/path must be/);
  expect(create({ directory: '' })).toThrow(/directory must be/);
  expect(create({ instanceUrl: '10.0.0.5:3000' })).toThrow(/instanceUrl must be/);
  for (const database of ['postgres://localhost', new pg.Client()])
    expect(create({ database })).toThrow(/database must be a Pool/);
  expect(create({ database: new pg.Pool(), directory: 'a' })).toThrow(/not both.*importRooms/);
  const { rooms } = await setUp(context);
  expect(() => rooms.attach({ on: () => undefined } as never)).toThrow(/HTTP server/);
  await expect(rooms.listen({ port: -1 })).rejects.toThrow(RangeError);
  await expect(rooms.deleteRoom('../list')).rejects.toThrow('roomIdOf(cluster)');
  const who = { roomId: roomIdOf('list'), user: undefined as never };
  await expect(rooms.removeMembers(who)).rejects.toThrow(TypeError);
});

test.for([
  [{ version: '2' }, /^createRoomServer\(\): version must be .*got "2"/],
  [{ overwrite: ['ad'] }, /^createRoomServer\(\): overwrite names "ad"/],
  [{ initial: [new Date(0)] }, /^createRoomServer\(\): .*Date/],
] as const)('D2a: an invalid definition throws at startup (%#)', ([invalid, message], context) => {
  const options = { ...LIST, directory: createFolder(context), ...(invalid as object) };
  expect(() => createRoomServer(options)).toThrow(message);
});

test.for([
  [true, (): string => 'stale'],
  [false, (): string => crypto.randomUUID()],
] as const)(
  'D3f: a denial says whether the token was repeated (%s)',
  async ([isSame, token], context) => {
    const { port } = await setUp(context, { authorize: () => false });
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    context.onTestFinished(() => warn.mockRestore());

    const network = { server: `ws://127.0.0.1:${port}/rooms`, WebSocket, token };
    const list = { cluster: 'list', initial: LIST.initial, actions, persist: false };
    const error = await joinRoom({ ...list, ...network }).catch((reason) => reason);
    expect(error.code).toBe('access-denied');
    expect(error.message.includes('token() returned the same string')).toBe(isSame);
    expect(warn.mock.calls.join()).not.toContain('Retrying');
  },
);

test.for([undefined, 'undefined', ''])(
  "D35a: an address of %j is reported once, and replaced with the socket's",
  async (address, context) => {
    const authorize = vi.fn(({ address }: { address: string }) => address === '127.0.0.1');
    const site = await setUp(context, { address: () => address, authorize });

    for (const token of ['ann', 'bob']) {
      expect((await knock(site, { token })).answer).toBe('greeted');
    }
    expect(site.onError).toHaveBeenCalledOnce();
    expect(String(site.onError.mock.lastCall)).toContain('X-Forwarded-For');
  },
);

test('D35a: a server without the address option warns once about a proxy', async (context) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  context.onTestFinished(() => warn.mockRestore());
  const site = await setUp(context);
  await site.intrude([]);
  expect(warn).not.toHaveBeenCalled();

  const headers = { 'x-forwarded-for': '192.0.2.1' };
  await site.intrude([], { headers });
  await site.intrude([], { headers });
  expect(warn.mock.calls).toEqual([[expect.stringContaining('the address option')]]);
});
