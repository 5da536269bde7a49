import { createServer, type Server } from 'node:http';
import { Redis } from 'ioredis';
import { describe, expect, test } from 'vitest';
import type { RoomContext } from '../src/cloudflare/types.ts';
import { signalingRoom } from '../src/cloudflare/worker.ts';
import { roomIdOf } from '../src/index.ts';
import { connectSignaling, type SignalingOptions } from '../src/internal.ts';
import {
  createSignalingServer,
  type ListenOptions,
  natsBackplane,
  redisBackplane,
} from '../src/node/server.ts';
import { FakeSocket } from './fake-socket.ts';

const REDIS = new Redis({ lazyConnect: true });

/** Returns the class and message of the thrown error. */
function refusalOf(act: () => unknown): [unknown, string] {
  try {
    act();
  } catch (error) {
    return [(error as Error).constructor, (error as Error).message];
  }
  throw new Error('expected a refusal');
}

describe('server options', () => {
  test.each<[string, object | null, typeof TypeError, string]>([
    ['nothing', null, TypeError, 'options must be an object, got null'],
    ['authorise', { authorise: () => false }, TypeError, 'unknown option "authorise"'],
    ['origin', { origin: 'https://app.example' }, TypeError, 'unknown option "origin"'],
    ['authorize', { authorize: 'x' }, TypeError, 'authorize must be a function, got "x"'],
    ['address', { address: 'x' }, TypeError, 'address must be a function, got "x"'],
    ['onError', { onError: null }, TypeError, 'onError must be a function, got null'],
    [
      'iceServers',
      { iceServers: [{ url: 'stun:x' }] },
      TypeError,
      'iceServers must be an array of { urls } or a function, got an array',
    ],
    ['limits', { limits: 5 }, TypeError, 'limits must be an object, got 5'],
    [
      'origins',
      { origins: ['https://app.example/'] },
      TypeError,
      `origins[0] must be 'scheme://host[:port]' with no path or trailing slash, got "https://app.example/"`,
    ],
    [
      'an origin with its default port',
      { origins: ['https://app.example:443'] },
      TypeError,
      'origins[0] must be "https://app.example", as browsers send it, got "https://app.example:443". Drop the default port.',
    ],
    [
      'an origin in capitals',
      { origins: ['https://App.example:8443'] },
      TypeError,
      'origins[0] must be "https://app.example:8443", as browsers send it, got "https://App.example:8443".',
    ],
    [
      'backplane',
      { backplane: { publish: () => undefined } },
      TypeError,
      'backplane must be an object with publish, subscribe, got an object',
    ],
    [
      'client of a broker in place of a backplane',
      { backplane: { publish: () => undefined, subscribe: () => undefined } },
      TypeError,
      'backplane.namespace must be 1 to 64 characters of A-Z a-z 0-9 _ -, got undefined. Wrap a broker client in redisBackplane() or natsBackplane()',
    ],
    [
      'limit for a backplane',
      { backplane: redisBackplane({ client: REDIS }), limits: { maxRoomPeers: 129 } },
      RangeError,
      'limits.maxRoomPeers must be at most 128 with a backplane, got 129',
    ],
  ])('S10: rejects an invalid server option: %s', (_name, options, type, message) => {
    expect(refusalOf(() => createSignalingServer(options as object))).toEqual([
      type,
      expect.stringContaining(message),
    ]);
  });

  test.each<[unknown, typeof TypeError, string]>([
    [8787, TypeError, 'options must be an object, got 8787'],
    [{ port: 'x' }, TypeError, 'port must be 0 to 65535, got "x"'],
    [{ port: 65_536 }, RangeError, 'port must be 0 to 65535, got 65536'],
    [{ port: 1.5 }, RangeError, 'port must be 0 to 65535, got 1.5'],
    [{ host: '' }, RangeError, 'host must be a host name or an address, got ""'],
    [{ hostname: 'x' }, TypeError, 'unknown option "hostname"'],
  ])(
    'S10: listen(%j) names the invalid option and opens no port',
    async (options, type, message) => {
      const server = createSignalingServer();
      const error = await server.listen(options as ListenOptions).catch((reason) => reason);
      expect([error.constructor, error.message]).toEqual([type, expect.stringContaining(message)]);
      // The rejected call does not count as the one allowed listen().
      await server.listen();
      await server.close();
    },
  );

  test('S10: attach() requires an HTTP server', async () => {
    const server = createSignalingServer();
    const router = Object.assign(() => undefined, { on: () => undefined, listen: () => undefined });
    for (const [wrong, shown] of [
      [{}, 'an object'],
      [undefined, 'undefined'],
      [router, 'a function'],
    ] as const) {
      const message = `server.attach(): server must be an HTTP server, got ${shown}`;
      const attach = () => server.attach(wrong as unknown as Server);
      expect(refusalOf(attach)).toEqual([TypeError, message]);
    }
    server.attach(createServer());
    await server.close();
  });

  test('S10: close() rejects invalid options and leaves the server open', async () => {
    const server = createSignalingServer();
    const close = (options: object) => refusalOf(() => server.close(options));
    expect(close({ spread: 5 })).toEqual([
      TypeError,
      expect.stringContaining('server.close(): unknown option "spread"'),
    ]);
    expect(close({ spreadMs: -1 })).toEqual([
      RangeError,
      'server.close(): spreadMs must be 0 or more milliseconds, got -1',
    ]);
    await server.listen();
    await server.close({ spreadMs: 0 });
  });
});

describe('backplane options', () => {
  test.each<[string, () => unknown, typeof TypeError, string]>([
    [
      'address in place of a client',
      () => redisBackplane({ client: 'redis://x' as never }),
      TypeError,
      'client must be an object with publish, duplicate, got "redis://x"',
    ],
    [
      'connection',
      () => natsBackplane({} as never),
      TypeError,
      'connection must be an object with publish, subscribe, got undefined',
    ],
    [
      'namespace',
      () => redisBackplane({ client: REDIS, namespace: 'a.b' }),
      RangeError,
      'namespace must be 1 to 64 characters of A-Z a-z 0-9 _ -, got "a.b"',
    ],
  ])('S10: rejects an invalid backplane option: %s', (_name, make, type, message) => {
    expect(refusalOf(make)).toEqual([type, expect.stringContaining(message)]);
  });
});

describe('Durable Object options', () => {
  test.each<[string, object, typeof TypeError, string]>([
    ['path', { path: '/v1' }, TypeError, 'unknown option "path"'],
    ['authorize', { authorize: 'x' }, TypeError, 'authorize must be a function, got "x"'],
    [
      'limit',
      { limits: { maxRoomPeers: 0 } },
      RangeError,
      'limits.maxRoomPeers must be a positive integer, got 0',
    ],
  ])('S10: the constructor rejects an invalid %s', (_name, options, type, message) => {
    const Room = signalingRoom(() => options);
    expect(refusalOf(() => new Room({} as RoomContext, {}))).toEqual([
      type,
      expect.stringContaining(message),
    ]);
  });
});

describe('client options', () => {
  const right = { url: 'wss://signal.example/v1', room: roomIdOf('x'), WebSocket: FakeSocket };

  test.each<[string, unknown, typeof TypeError, string]>([
    ['nothing', undefined, TypeError, 'options must be an object, got undefined'],
    ['tokn', { ...right, tokn: () => 'x' }, TypeError, 'unknown option "tokn"'],
    ['token', { ...right, token: 'x' }, TypeError, 'token must be a function, got "x"'],
    ['meta', { ...right, meta: {} }, TypeError, 'meta must be a string, got an object'],
    ['random', { ...right, random: 0.5 }, TypeError, 'random must be a function, got 0.5'],
    ['signal', { ...right, signal: {} }, TypeError, 'signal must be an AbortSignal, got an object'],
    ['url', { room: right.room }, TypeError, 'url must be a ws: or wss: address, got undefined'],
    [
      'room',
      { ...right, room: 'orders' },
      RangeError,
      'room must be 22 to 64 characters of base64url, got "orders"',
    ],
  ])(
    'S10: rejects an invalid client option without connecting: %s',
    (_name, options, type, message) => {
      FakeSocket.made = [];
      const connect = () => connectSignaling(options as SignalingOptions);
      expect(refusalOf(connect)).toEqual([type, expect.stringContaining(message)]);
      expect(FakeSocket.made).toEqual([]);
    },
  );
});

test.each(['null', 'file://', 'localhost:5173', 'capacitor://localhost/', 'https://a.example:443'])(
  'S23b: %s cannot be listed as an origin',
  (origin) => {
    expect(() => createSignalingServer({ origins: [origin] })).toThrow('origins[0] must be');
  },
);

test.each(['https://*.vercel.app', '*.vercel.app', 'http://localhost:*', 'moz-extension://*', '*'])(
  'S23b: the wildcard in %s is an error that points to authorize',
  (origin) => {
    const options = { origins: ['https://app.example', origin] };
    const Room = signalingRoom(() => options);
    const message = /origins are exact.*origin that authorize receives/;

    expect(() => createSignalingServer(options)).toThrow(message);
    expect(() => new Room({} as never, {})).toThrow(message);
  },
);
