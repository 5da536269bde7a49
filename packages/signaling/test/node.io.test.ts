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

/** Joins two members, to check that the second is unaffected by what happens to the first. */
async function pair() {
  const { open } = await start();
  const hostile = open();
  await hostile.enter();
  const bystander = open();
  await bystander.enter();
  return { open, hostile, bystander };
}

async function expectAlive(raw: RawSocket): Promise<void> {
  raw.send({ type: 'ping' });
  await raw.waitFor('pong');
}

describe('input validation', () => {
  test('S8, S10: a message over 16 KiB closes with 1009, even if fragmented', async () => {
    const { hostile, bystander, open } = await pair();
    hostile.send('x'.repeat(16 * 1024 + 1));
    expect(await hostile.closed).toBe(1009);
    const other = open();
    await other.enter();
    for (let i = 0; i < 20; i += 1) other.socket.send('x'.repeat(1_000), { fin: false });
    expect(await other.closed).toBe(1009);
    await expectAlive(bystander);
  });

  test('S8: invalid frames and invalid UTF-8 close only the offending socket', async () => {
    const { hostile, bystander, open } = await pair();
    const tcp = (raw: RawSocket) => Reflect.get(raw.socket, '_socket') as NodeJS.WritableStream;
    // An empty masked text frame with the reserved bits set.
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

  /** Sets up a room with high rate limits and one member that never reads. */
  async function slowReader() {
    const { server, open } = await start({
      limits: { bytesPerSec: 10 ** 9, bytesBurst: 10 ** 9, messagesBurst: 10 ** 6 },
    });
    const [slow, sender, other] = [open(), open(), open()];
    const { peer } = await slow.enter();
    await sender.enter();
    const ready = await other.enter();
    slow.socket.pause();
    /** Keeps sending until the sender receives a message of this type. */
    const sendUntil = async (type: string, send: () => void): Promise<void> => {
      for (let sent = 0; !sender.received.some((message) => message.type === type); sent += 1) {
        if (sent > 50_000) throw new Error(`the sender received no '${type}'`);
        send();
        if (sent % 20 === 0) await new Promise((resolve) => setImmediate(resolve));
      }
    };
    const flood = () =>
      sendUntil('error', () =>
        sender.send({ type: 'signal', to: peer, data: 'x'.repeat(12 * 1024), ref: 'flood' }),
      );
    const expectPrompt = async () => {
      sender.send({ type: 'signal', to: ready['peer'], data: 'prompt' });
      expect(await other.waitFor('signal')).toMatchObject({ data: 'prompt' });
    };
    return { server, slow, sender, sendUntil, flood, expectPrompt };
  }

  test('S11: signals to a slow reader throttle the sender instead of disconnecting the reader', async () => {
    const { slow, sender, flood, expectPrompt } = await slowReader();
    await flood();
    const refusal = { type: 'error', code: 'rate_limited', ref: 'flood', retryMs: 1_000 };
    expect(await sender.waitFor('error')).toEqual(refusal);
    await expectPrompt();
    slow.socket.resume();
    await expectAlive(slow);
    expect(sender.received.map(({ type }) => type)).not.toContain('away');
  });

  test('S11: disconnects a slow reader at the high-water mark without delaying others', async () => {
    const { server, slow, flood, sendUntil, expectPrompt } = await slowReader();
    await flood();
    const question = { type: 'signal', to: 'nobody', data: '', ref: 'r'.repeat(64) };
    await sendUntil('away', () => slow.send(question));
    await expectPrompt();
    slow.socket.resume();
    expect(await slow.closed).toBe(1013);
    await until(() => server.metrics().sockets === 2);
  });
});

describe('unresponsive sockets', () => {
  test('S8: terminates a socket that never completes the closing handshake', {
    timeout: 15_000,
  }, async () => {
    const { server, port } = await start({ limits: { helloTimeoutMs: 100 } });
    const answer = await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}`));
    expect(answer).toContain('101 Switching Protocols');
    expect(server.metrics().sockets).toBe(0);
  });
});

describe('attached to an existing HTTP server', () => {
  async function host(server: Server): Promise<number> {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    undo.push(() => {
      server.closeAllConnections();
      server.close();
    });
    return (server.address() as AddressInfo).port;
  }

  test('S25: serves rooms under the path and ignores other requests and upgrades', async () => {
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

  test('S25: responds with 404 to a path that is not a room', async () => {
    const { port } = await start({ limits: { helloTimeoutMs: 100 } });
    for (const path of ['/v1/rooms/short', '/v1', `/v1/rooms/${ROOM}/more`, `/v2/rooms/${ROOM}`])
      expect(await rawExchange(port, upgradeOf(path))).toContain('404 Not Found');
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${'x'.repeat(65)}`))).toContain('404');
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}?a=b`))).toContain('101');
  });

  test('S8: survives invalid HTTP and dropped connections', async () => {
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

  test('S25, S26: /healthz and /readyz report ok without revealing members', async () => {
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

  test('S16: a closing server rejects new sockets and drains existing ones', async () => {
    const { server, port, open } = await start();
    const status = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).status;
    const [member, other] = [open(), open()];
    const { peer } = await member.enter();
    await other.enter();
    const closed = server.close({ waitMs: 60_000 });
    expect([await status('healthz'), await status('readyz')]).toEqual([200, 503]);
    expect(await rawExchange(port, upgradeOf(`/v1/rooms/${ROOM}`))).toContain('503');
    other.send({ type: 'signal', to: peer, data: 'still here' });
    await member.waitFor('signal');
    for (const { socket } of [member, other]) socket.close(1000);
    // Draining ends as soon as no sockets remain.
    await closed;
  });

  test('S16: asks the remaining members to reconnect after waitMs', async () => {
    const { server, open } = await start();
    const member = open();
    await member.enter();
    const closed = server.close({ waitMs: 100, spreadMs: 7 });
    expect(member.received.map(({ type }) => type)).not.toContain('draining');
    expect(await member.waitFor('draining')).toMatchObject({ spreadMs: 7 });
    expect(await member.closed).toBe(1012);
    await closed;
  });

  test('S16: close() is idempotent, and a second listen() rejects', async () => {
    const { server } = await start();
    await expect(server.listen()).rejects.toThrow(
      'server.listen() was already called. Use attach() to serve another port.',
    );
    expect(server.close()).toBe(server.close());
    await server.close();
  });

  test('S16e: listen() can be called again after it has failed', async () => {
    const taken = await start();
    const server = createSignalingServer();
    undo.push(() => server.close());
    await expect(server.listen({ port: taken.port })).rejects.toMatchObject({ code: 'EADDRINUSE' });

    const { url } = await server.listen();
    const member = new RawSocket(`${url}/rooms/${ROOM}`);
    await member.enter();
  });

  test.each(['before', 'during'])('S16e: close() %s listen() leaves no port open', async (when) => {
    const earlier = await start();
    const { port } = earlier;
    await earlier.server.close();

    const server = createSignalingServer();
    if (when === 'before') await server.close();
    const listening = server.listen({ port });
    void server.close();

    await expect(listening).rejects.toThrow('server.listen(): the server has been closed.');
    await expect(rawExchange(port, '')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  test('S13, S26: /readyz reports the instance count, and /healthz does not', async () => {
    const backplane = { namespace: 'x', publish: async () => 0, subscribe: async () => 0 };
    const { port } = await start({ backplane });
    const answer = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).json();
    expect(await answer('healthz')).toEqual({ status: 'ok' });
    expect(await answer('readyz')).toMatchObject({ instances: 1 });
  });

  test('S13, S16: closes even if the broker is unresponsive', async () => {
    const never = new Promise<void>(() => undefined);
    const backplane = { namespace: 'x', publish: () => never, subscribe: () => never };
    const { server, port } = await start({ backplane });
    const answer = async (path: string) => (await fetch(`http://127.0.0.1:${port}/${path}`)).status;
    expect([await answer('healthz'), await answer('readyz')]).toEqual([200, 503]);
    await server.close();
  });

  test('S10: rejects an invalid path or limit by name', () => {
    const create = (options: object) => () => createSignalingServer(options);
    expect(create({ path: '/v1/' })).toThrow(/path must be/);
    expect(create({ limits: { maxRooms: -1 } })).toThrow(/^limits\.maxRooms must be/);
  });
});
