import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { finished } from 'node:stream/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { MAX_EPOCH } from '../../src/base/epoch.ts';
import { withResolvers } from '../../src/base/promise.ts';
import type { Guarded } from '../../src/fence/http-guard.ts';
import {
  fetchGuard,
  type GuardOptions,
  httpFence,
  memoryFence,
  nodeGuard,
  storeFence,
} from '../../src/fence/index.ts';
import { DoyenError } from '../../src/index.ts';
import { memoryStore } from '../../src/store/index.ts';
import { token } from './token.ts';

/** Handler behavior shared by both kinds of guard. */
type Act = (body: string, isGuarded: boolean) => Promise<string> | string;

type SiteOptions = Omit<GuardOptions, 'authorize'> & Partial<GuardOptions>;

interface Site {
  readonly url: string;
  fetch(request: Request): Promise<Response>;
  /** Errors that the guard rejected with. */
  readonly failures: unknown[];
}

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

async function nodeSite(options: SiteOptions, act: Act): Promise<Site> {
  const failures: unknown[] = [];
  const guard = nodeGuard(
    { authorize: () => true, ...options },
    async (_request, response, guarded: Guarded | null) => {
      const body = guarded ? new TextDecoder().decode(guarded.body) : '';
      response.end(await act(body, guarded !== null));
    },
  );
  const server = createServer((request, response) => {
    guard(request, response).catch((error) => failures.push(error));
  });
  const url = await listen(server);
  return { url, fetch: (request) => fetch(request), failures };
}

async function fetchSite(options: SiteOptions, act: Act): Promise<Site> {
  const failures: unknown[] = [];
  const guard = fetchGuard({ authorize: () => true, ...options }, async (request, guarded) => {
    const body = guarded ? await request.text() : '';
    return new Response(await act(body, guarded !== null));
  });
  const fetch = (request: Request) =>
    guard(request).catch((error) => {
      failures.push(error);
      return new Response(null, { status: 500 });
    });
  return { url: 'http://resource.test/', fetch, failures };
}

async function listen(server: Server): Promise<string> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  closing.push(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** Creates a request whose body keeps streaming until the test calls `close()`. */
function unfinished(url: string, header: string) {
  let body: ReadableStreamDefaultController | undefined;
  const stream = new ReadableStream({
    start: (controller) => {
      body = controller;
      // fetch() does not send the headers until the body yields its first byte.
      controller.enqueue(new Uint8Array(1));
    },
  });
  const init = { method: 'PUT', headers: { 'Doyen-Fence': header }, body: stream, duplex: 'half' };
  const request = new Request(url, init as RequestInit);
  return { request, close: () => body?.close() };
}

/** Returns the `authorization` header of a `node:http` or Fetch API request. */
function userOf(request: unknown): string | null | undefined {
  const { headers } = request as Request | IncomingMessage;
  return headers instanceof Headers ? headers.get('authorization') : headers.authorization;
}

describe.each([
  { name: 'nodeGuard', open: nodeSite },
  { name: 'fetchGuard', open: fetchSite },
])('$name', ({ open }) => {
  const put = (header: string, body = 'x') => ({
    method: 'PUT',
    headers: { 'Doyen-Fence': header },
    body,
  });

  it('X2: a rejected token gets a 412 with the high-water mark and verdict, and has no effect', async () => {
    const done: string[] = [];
    const { url, fetch } = await open({ fence: memoryFence() }, (body) => String(done.push(body)));
    await fetch(new Request(url, put('cluster=c; epoch=34; holder=x', 'first')));
    const answers = [];
    for (const header of [
      'cluster=c; epoch=33; holder=x',
      'cluster=c; epoch=34; holder=y',
      'cluster=d; epoch=35; holder=x',
    ]) {
      const { status, headers } = await fetch(new Request(url, put(header)));
      answers.push([status, headers.get('doyen-fence-high'), headers.get('doyen-fence-refused')]);
    }
    expect(answers).toEqual([
      [412, '34', 'stale'],
      [412, '34', 'conflict'],
      [412, '0', 'foreign'],
    ]);
    expect(done).toEqual(['first']);
  });

  it('X1: writes require a token, and reads do not', async () => {
    const seen: boolean[] = [];
    const act: Act = (_body, isGuarded) => String(seen.push(isGuarded));
    const { url, fetch } = await open({ fence: memoryFence() }, act);
    for (const method of ['PUT', 'POST', 'PATCH', 'DELETE']) {
      const { status, headers } = await fetch(new Request(url, { method }));
      expect([status, headers.get('doyen-fence-refused')]).toEqual([428, 'bad-token']);
    }
    expect(seen).toEqual([]);
    for (const method of ['GET', 'HEAD', 'OPTIONS']) {
      expect((await fetch(new Request(url, { method }))).status).toBe(200);
    }
    const headers = { 'doyen-fence': 'cluster=c; epoch=1; holder=x' };
    expect((await fetch(new Request(url, { headers }))).status).toBe(200);
    expect(seen).toEqual([false, false, false, true]);
  });

  it('X1: a malformed token gets a 400 and has no effect', async () => {
    const done: string[] = [];
    const fence = memoryFence();
    const { url, fetch } = await open({ fence }, (body) => String(done.push(body)));
    for (const header of [
      '',
      'open',
      'cluster=c; epoch=1.5; holder=x',
      'cluster=c; epoch=-1; holder=x',
    ]) {
      const { status, headers } = await fetch(new Request(url, put(header)));
      expect([status, headers.get('doyen-fence-refused')]).toEqual([400, 'bad-token']);
    }
    expect([done, await fence.highestEpoch()]).toEqual([[], 0]);
  });

  it('E11, X3: an implausible epoch is rejected', async () => {
    const fence = memoryFence();
    const { url, fetch } = await open({ fence }, () => '');
    const client = httpFence({ url, fetch });
    for (const absurd of [token(MAX_EPOCH), token(2 ** 52)]) {
      await expect(client.open(absurd)).rejects.toMatchObject({ code: 'bad-token' });
      const effect = client.admit(absurd, { method: 'PUT' });
      await expect(effect).rejects.toMatchObject({ code: 'bad-token' });
    }
    expect(await fence.highestEpoch()).toBe(0);
  });

  it('E11, X3: accepts both counter-based and timestamp-based epochs', async () => {
    const fence = memoryFence();
    const { url, fetch } = await open({ fence }, () => '');
    const client = httpFence({ url, fetch });
    for (const epoch of [1, Date.now(), Date.now() + 2 ** 30]) await client.open(token(epoch));
    expect(await fence.highestEpoch()).toBeGreaterThan(Date.now());
  });

  it('X3: an unauthorized token has no effect, regardless of its epoch', async () => {
    const fence = memoryFence();
    const seen: string[] = [];
    const isLoggedIn = async (request: unknown) => userOf(request) === 'ada';
    const act: Act = (body) => String(seen.push(body));
    const { url, fetch } = await open({ fence, authorize: isLoggedIn }, act);
    const stranger = 'cluster=x; epoch=1000000; holder=evil';
    for (const init of [put(stranger), put(`${stranger}; open`), put('high'), {}]) {
      const { status, headers } = await fetch(new Request(url, init));
      expect([status, headers.get('doyen-fence-refused')]).toEqual([403, 'unauthorized']);
      expect(headers.get('doyen-fence-high')).toBeNull();
    }
    expect([seen, await fence.highestEpoch()]).toEqual([[], 0]);
    const leader = httpFence({
      url,
      fetch: (request) => {
        request.headers.set('authorization', 'ada');
        return fetch(request);
      },
    });
    await leader.open(token(1));
    expect((await leader.admit(token(1), { method: 'PUT', body: 'x' })).ok).toBe(true);
    expect(seen).toEqual(['x']);
  });

  it('X3: an error in authorize denies the request and propagates to the application', async () => {
    const failure = new Error('the database of users is away');
    const fence = memoryFence();
    const authorize = () => Promise.reject(failure);
    const { url, fetch, failures } = await open({ fence, authorize }, () => '');
    const { status } = await fetch(new Request(url, put('cluster=c; epoch=1; holder=x; open')));
    expect([status, failures, await fence.highestEpoch()]).toEqual([500, [failure], 0]);
  });

  it('X3: rejects a token before reading the body', async () => {
    const fence = memoryFence();
    await fence.open(token(5, 'x'));
    const { url, fetch } = await open({ fence }, () => '');
    for (const header of [
      'cluster=c; epoch=4; holder=x',
      'cluster=c; epoch=5; holder=y',
      'cluster=d; epoch=6; holder=x',
    ]) {
      const { request } = unfinished(url, header);
      expect((await fetch(request)).status).toBe(412);
    }
  });

  it('X3: rechecks the token after reading the body', async () => {
    const done: string[] = [];
    const fence = memoryFence();
    const { url, fetch } = await open({ fence }, (body) => String(done.push(body)));
    const { request, close } = unfinished(url, 'cluster=c; epoch=1; holder=x');
    const answer = fetch(request);
    await vi.waitUntil(async () => (await fence.highestEpoch()) === 1, { timeout: 30_000 });
    await fence.open(token(2));
    close();
    const { status, headers } = await answer;
    expect([status, headers.get('doyen-fence-refused')]).toEqual([412, 'stale']);
    expect(done).toEqual([]);
  });

  it('M11, X3: buffers up to 64 maximum-size bodies and rejects more as busy', async () => {
    const { promise: mayBegin, resolve: begin } = withResolvers<void>();
    const { promise: isFull, resolve: full } = withResolvers<void>();
    const fence = memoryFence();
    let count = 0;
    const admit: typeof fence.admit = async (leader, effect) => {
      count += 1;
      if (count === 64) full();
      await mayBegin;
      return fence.admit(leader, effect);
    };
    const crowded = {
      open: async () => undefined,
      admit,
      highestEpoch: () => fence.highestEpoch(),
    };
    const { url, fetch } = await open({ fence: crowded, maxBodyBytes: 1000 }, () => '');
    const client = httpFence({ url, fetch });
    const send = () => client.admit(token(1), { method: 'PUT', body: 'x'.repeat(1000) });
    const held = Array.from({ length: 64 }, send);
    await isFull;
    await expect(send()).rejects.toMatchObject({ code: 'busy' });
    begin();
    expect((await Promise.all(held)).every(({ ok }) => ok)).toBe(true);
    expect((await send()).ok).toBe(true);
  });

  it('X1: handles hundreds of concurrent requests with a store fence', async () => {
    let count = 0;
    const site = await open({ fence: storeFence({ store: memoryStore() }) }, () => {
      count += 1;
      return '';
    });
    const client = httpFence({ url: site.url, fetch: site.fetch });
    const epoch = 2 ** 20 + 1;
    await client.open(token(epoch - 1));
    const requests = Array.from({ length: 300 }, () =>
      client.admit(token(epoch), { method: 'PUT' }),
    );
    expect((await Promise.all(requests)).every(({ ok }) => ok)).toBe(true);
    expect(count).toBe(300);
  });

  it('X1: serializes guarded requests without blocking reads', async () => {
    const { promise: isFirst, resolve: begin } = withResolvers<void>();
    const { promise: mayEnd, resolve: end } = withResolvers<void>();
    const order: string[] = [];
    const { url, fetch } = await open({ fence: memoryFence() }, async (body, isGuarded) => {
      if (!isGuarded) return order.join();
      order.push(`${body} begins`);
      begin();
      if (body === 'one') await mayEnd;
      order.push(`${body} ends`);
      return '';
    });
    const header = 'cluster=c; epoch=1; holder=x';
    const one = fetch(new Request(url, put(header, 'one')));
    await isFirst;
    const two = fetch(new Request(url, put(header, 'two')));
    expect(await (await fetch(new Request(url))).text()).toBe('one begins');
    end();
    await Promise.all([one, two]);
    expect(order).toEqual(['one begins', 'one ends', 'two begins', 'two ends']);
  });

  it('M11: an oversized body gets a 413 and does not reach the handler', async () => {
    const done: string[] = [];
    const options = { fence: memoryFence(), maxBodyBytes: 1000 };
    const { url, fetch } = await open(options, (body) => String(done.push(body)));
    const header = 'cluster=c; epoch=1; holder=x';
    const big = await fetch(new Request(url, put(header, 'x'.repeat(200_000))));
    expect([big.status, big.headers.get('doyen-fence-refused')]).toEqual([413, 'body']);
    expect((await fetch(new Request(url, put(header, 'x'.repeat(1000))))).status).toBe(200);
    expect(done).toEqual(['x'.repeat(1000)]);
  });

  it('X1: responds with 503 and skips the handler if the high-water mark cannot be stored', async () => {
    const done: string[] = [];
    const store = {
      ...memoryStore(),
      read: async () => null,
      write: () => Promise.reject(new DoyenError('storage-failed', 'the disk is full')),
    };
    const { url, fetch } = await open({ fence: storeFence({ store }) }, (body) =>
      String(done.push(body)),
    );
    const { status, headers } = await fetch(new Request(url, put('cluster=c; epoch=1; holder=x')));
    expect([status, headers.get('doyen-fence-refused')]).toEqual([503, 'storage-failed']);
    const client = httpFence({ url, fetch });
    await expect(client.open(token(1))).rejects.toMatchObject({ code: 'fence-failed' });
    expect(done).toEqual([]);
  });

  it('propagates handler errors, including a FencedError from another fence', async () => {
    const other = memoryFence();
    await other.open(token(9));
    const { url, fetch, failures } = await open({ fence: memoryFence() }, async () => {
      await other.open(token(1));
      return '';
    });
    const response = await fetch(new Request(url, put('cluster=c; epoch=1; holder=x')));
    expect([response.status, response.headers.get('doyen-fence-high')]).toEqual([500, null]);
    expect(failures).toEqual([expect.objectContaining({ code: 'fenced', highestEpoch: 9 })]);
  });

  it('names the invalid option', async () => {
    const fence = memoryFence();
    await expect(open({ fence, maxBodyBytes: Number.NaN }, () => '')).rejects.toThrow(RangeError);
    const text = '7' as unknown as number;
    await expect(open({ fence, maxBodyBytes: text }, () => '')).rejects.toThrow(TypeError);
  });
});

describe('nodeGuard', () => {
  it('X3: disconnects a client that does not read its response, unblocking the next leader', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    closing.push(async () => void vi.useRealTimers());
    const { promise: isAnswering, resolve: answering } = withResolvers<void>();
    const fence = memoryFence();
    const guard = nodeGuard(
      { fence, authorize: () => true },
      async (_request, response: ServerResponse) => {
        response.end(new Uint8Array(2 ** 26));
        answering();
        await finished(response).catch(() => undefined);
      },
    );
    const url = await listen(createServer(guard));
    const lazy = connect(Number(new globalThis.URL(url).port), '127.0.0.1');
    lazy
      .pause()
      .write('GET / HTTP/1.1\r\nhost: x\r\ndoyen-fence: cluster=c; epoch=1; holder=x\r\n\r\n');
    await isAnswering;
    const next = fence.open(token(2));
    vi.advanceTimersByTime(9_000);
    await nextTurn();
    expect(await fence.highestEpoch()).toBe(1);
    vi.advanceTimersByTime(1_000);
    await next;
    lazy.destroy();
  });

  it('X1: a stalled upload neither blocks other requests nor reaches the handler', async () => {
    const done: string[] = [];
    const { url, fetch, failures } = await nodeSite({ fence: memoryFence() }, (body) =>
      String(done.push(body)),
    );
    const { hostname, port } = new globalThis.URL(url);
    const slow = connect(Number(port), hostname);
    await once(slow, 'connect');
    slow.write(
      'PUT / HTTP/1.1\r\nhost: x\r\ncontent-length: 100\r\n' +
        'doyen-fence: cluster=c; epoch=1; holder=x\r\n\r\nhalf',
    );
    const client = httpFence({ url, fetch });
    await client.open(token(2));
    await (await client.admit(token(2), { method: 'PUT', body: 'next' })).text();
    slow.destroy();
    await once(slow, 'close');
    await (await client.admit(token(2), { method: 'PUT', body: 'last' })).text();
    expect(done).toEqual(['next', 'last']);
    expect(failures).toEqual([]);
  });

  it('preserves a response that the handler started before throwing', async () => {
    const failure = new Error('later');
    const guard = nodeGuard(
      { fence: memoryFence(), authorize: () => true },
      async (_request: IncomingMessage, response: ServerResponse) => {
        response.writeHead(202).end('begun');
        throw failure;
      },
    );
    const caught: unknown[] = [];
    const url = await listen(
      createServer((request, response) => {
        guard(request, response).catch((error) => caught.push(error));
      }),
    );
    const response = await httpFence({ url }).admit(token(1), { method: 'PUT' });
    expect([response.status, await response.text()]).toEqual([202, 'begun']);
    expect(caught).toEqual([failure]);
  });
});
