import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { describe, expect, test } from 'vitest';
import { roomIdOf } from '../src/index.ts';
import { createSignalingServer } from '../src/node/server.ts';
import { until } from './once.ts';
import { RawSocket, rawExchange, upgradeOf } from './raw-socket.ts';
import { starting } from './start.ts';

const ROOM = roomIdOf('node tests');
const { start, undo } = starting(ROOM);

/** Two members, to see that the second lives whatever befalls the first. */
async function pair() {
  const { open } = await start();
  const hostile = open();
  await hostile.enter();
  const bystander = open();
  await bystander.enter();
  return { open, hostile, bystander };
}

async function expectAlive(raw: RawSocket): Promise<void> {
  raw.say({ type: 'ping' });
  await raw.heard('pong');
}

describe('what a socket may send', () => {
  test('S8, S10: a frame over 16 KiB closes 1009, whole or in fragments', async () => {
    const { hostile, bystander, open } = await pair();
    hostile.say('x'.repeat(16 * 1024 + 1));
    expect(await hostile.closed).toBe(1009);
    const other = open();
    await other.enter();
    for (let i = 0; i < 20; i += 1) other.socket.send('x'.repeat(1_000), { fin: false });
    expect(await other.closed).toBe(1009);
    await expectAlive(bystander);
  });

  test('S8: broken frames and broken UTF-8 end that socket and nothing else', async () => {
    const { hostile, bystander, open } = await pair();
    const tcp = (raw: RawSocket) => Reflect.get(raw.socket, '_socket') as NodeJS.WritableStream;
    // Reserved bits set in a masked text frame of no length.
    tcp(hostile).write(Buffer.from([0xf1, 0x80, 0, 0, 0, 0]));
    expect(await hostile.closed).toBe(1002);
    const other = open();
    await other.enter();
    // A masked text frame with the byte 0xff.
    tcp(other).write(Buffer.from([0x81, 0x81, 0, 0, 0, 0, 0xff]));
    expect(await other.closed).toBe(1007);
    const tiny = open();
    await tiny.enter();
    for (let i = 0; i < 200; i += 1) tiny.socket.send('', { fin: false });
    expect(await tiny.closed).toBe(1008);
    await expectAlive(bystander);
  });

  /** Members of a room in which everybody may say a lot. One of them reads nothing. */
  async function slowReader() {
    const { server, open } = await start({
      limits: { bytesPerSec: 10 ** 9, bytesBurst: 10 ** 9, messagesBurst: 10 ** 6 },
    });
    const [slow, sender, other] = [open(), open(), open()];
    const { peer } = await slow.enter();
    await sender.enter();
    const ready = await other.enter();
    slow.socket.pause();
    /** Says something again and again until the sender is told a message of this type. */
    const sayUntil = async (type: string, say: () => void): Promise<void> => {
      for (let said = 0; !sender.told.some((message) => message.type === type); said += 1) {
        if (said > 50_000) throw new Error(`the sender was told no '${type}'`);
        say();
        if (said % 20 === 0) await new Promise((resolve) => setImmediate(resolve));
      }
    };
    const flood = () =>
      sayUntil('error', () =>
        sender.say({ type: 'signal', to: peer, data: 'x'.repeat(12 * 1024), ref: 'flood' }),
      );
    const expectPrompt = async () => {
      sender.say({ type: 'signal', to: ready['peer'], data: 'prompt' });
      expect(await other.heard('signal')).toMatchObject({ data: 'prompt' });
    };
    return { server, slow, sender, sayUntil, flood, expectPrompt };
  }

  test('S11: signals get no slow reader disconnected, and their sender is told to wait', async () => {
    const { slow, sender, flood, expectPrompt } = await slowReader();
    await flood();
    const refusal = { type: 'error', code: 'rate_limited', ref: 'flood', retryMs: 1_000 };
    expect(await sender.heard('error')).toEqual(refusal);
    await expectPrompt();
    slow.socket.resume();
    await expectAlive(slow);
    expect(sender.told.map(({ type }) => type)).not.toContain('away');
  });

  test('S11: a slow reader is cut off at the watermark and delays nobody', async () => {
    const { server, slow, flood, sayUntil, expectPrompt } = await slowReader();
    await flood();
    const question = { type: 'signal', to: 'nobody', data: '', ref: 'r'.repeat(64) };
    await sayUntil('away', () => slow.say(question));
    await expectPrompt();
    slow.socket.resume();
    expect(await slow.closed).toBe(1013);
    await until(() => server.metrics().sockets === 2);
  });
});

describe('sockets that say nothing', () => {
  test('S8: a socket that never answers a close is cut off', { timeout: 15_000 }, async () => {
    const { server, port } = await start({ limits: { helloTimeoutMs: 100 } });
    const answer = await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}`));
    expect(answer).toContain('101 Switching Protocols');
    expect(server.metrics().sockets).toBe(0);
  });
});

describe('on an http server that is already there', () => {
  async function host(server: Server): Promise<number> {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    undo.push(() => {
      server.closeAllConnections();
      server.close();
    });
    return (server.address() as AddressInfo).port;
  }

  test('S25: rooms are served below the path, other requests and upgrades are left alone', async () => {
    const http = createServer((_request, response) => response.end('page'));
    http.on('upgrade', (request, socket) => {
      if (request.url === '/other') socket.end('HTTP/1.1 418 Teapot\r\n\r\n');
    });
    const port = await host(http);
    const signaling = createSignalingServer({ path: '/signal/v1' });
    signaling.attach(http);
    undo.push(() => signaling.close());
    const raw = new RawSocket(`ws://127.0.0.1:${port}/signal/v1/rooms/${ROOM}`);
    await raw.enter();
    expect(raw.socket.protocol).toBe('doyen.signal.v1');
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('page');
    expect(await rawExchange(port, upgradeOf('/other'))).toContain('418');
    await signaling.close();
    expect(await raw.closed).toBe(1012);
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('page');
  });

  test('S25: a path that names no room is not found', async () => {
    const { port } = await start({ limits: { helloTimeoutMs: 100 } });
    for (const path of ['/v1/rooms/short', '/v1', `/v1/rooms/${ROOM}/more`, `/v2/rooms/${ROOM}`])
      expect(await rawExchange(port, upgradeOf(path))).toContain('404 Not Found');
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${'x'.repeat(65)}`))).toContain('404');
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}?a=b`))).toContain('101');
  });

  test('S8: bytes that are no HTTP, and sockets that vanish, end nothing', async () => {
    const { port, open } = await start();
    expect(await rawExchange(port, 'rubbish\r\n\r\n')).toContain('400 Bad Request');
    expect(await rawExchange(port, `GET /${'x'.repeat(100_000)} HTTP/1.1\r\n`)).toContain('431');
    for (let i = 0; i < 20; i += 1) {
      const socket = connect(port, '127.0.0.1', () => {
        socket.write(upgradeOf(`/v1/rooms/${ROOM}`));
        socket.resetAndDestroy();
      });
      await new Promise((resolve) => socket.on('close', resolve));
    }
    await open().enter();
  });

  test('S25, S26: healthz and readyz say that all is well, and nothing of who is there', async () => {
    const { server, port, open } = await start();
    await open().enter();
    for (const path of ['healthz', 'readyz']) {
      const health = await fetch(`http://127.0.0.1:${port}/${path}`);
      expect([health.status, await health.json()]).toEqual([200, { status: 'ok' }]);
    }
    expect((await fetch(`http://127.0.0.1:${port}/else`)).status).toBe(404);
    await server.close();
    await expect(fetch(`http://127.0.0.1:${port}/healthz`)).rejects.toThrow();
  });

  test('S16: a server that closes takes no new sockets, waits, and then moves those it has', async () => {
    const { server, port, open } = await start();
    const status = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).status;
    const [member, other] = [open(), open()];
    const { peer } = await member.enter();
    await other.enter();
    const closed = server.close({ waitMs: 60_000 });
    expect([await status('healthz'), await status('readyz')]).toEqual([200, 503]);
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}`))).toContain('503');
    other.say({ type: 'signal', to: peer, data: 'still here' });
    await member.heard('signal');
    for (const { socket } of [member, other]) socket.close(1000);
    // The wait is over as soon as no socket is left.
    await closed;
  });

  test('S16: after the wait of a closing server its members are told to come back', async () => {
    const { server, open } = await start();
    const member = open();
    await member.enter();
    const closed = server.close({ waitMs: 100, spreadMs: 7 });
    expect(member.told.map(({ type }) => type)).not.toContain('draining');
    expect(await member.heard('draining')).toMatchObject({ spreadMs: 7 });
    expect(await member.closed).toBe(1012);
    await closed;
  });

  test('S16: closing twice is closing once, and listening twice is refused', async () => {
    const { server } = await start();
    await expect(server.listen()).rejects.toThrow(
      'server.listen() was already called. Use attach() to serve another port.',
    );
    expect(server.close()).toBe(server.close());
    await server.close();
  });

  test('S13, S26: healthz tells nothing of other instances, and readyz how many there are', async () => {
    const backplane = { namespace: 'x', publish: async () => 0, subscribe: async () => 0 };
    const { port } = await start({ backplane });
    const answer = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).json();
    expect(await answer('healthz')).toEqual({ status: 'ok' });
    expect(await answer('readyz')).toMatchObject({ instances: 1 });
  });

  test('S13, S16: a server closes although its broker answers nothing', async () => {
    const never = new Promise<void>(() => undefined);
    const backplane = { namespace: 'x', publish: () => never, subscribe: () => never };
    const { server, port } = await start({ backplane });
    const answer = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).status;
    expect([await answer('healthz'), await answer('readyz')]).toEqual([200, 503]);
    await server.close();
  });

  test('S10: a wrong path or limit is refused by name', () => {
    const create = (options: object) => () => createSignalingServer(options);
    expect(create({ path: '/v1/' })).toThrow(/path must be/);
    expect(create({ limits: { maxRooms: -1 } })).toThrow(/^limits\.maxRooms must be/);
  });
});
