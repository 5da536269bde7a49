import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { connectSignaling, type SignalingClient, type SignalingOptions } from '../src/internal.ts';
import { FakeSocket, WELCOME } from './fake-socket.ts';

const ROOM = 'room-of-the-client-tests';
const clients: SignalingClient[] = [];

beforeEach(() => {
  vi.useFakeTimers();
  FakeSocket.made = [];
});
afterEach(() => {
  for (const client of clients.splice(0)) client.close();
  vi.useRealTimers();
});

/** Creates a client and waits for its first socket. */
async function connect(options: Partial<SignalingOptions> = {}): Promise<SignalingClient> {
  const client = connectSignaling({
    url: 'wss://signal.example/v1',
    room: ROOM,
    WebSocket: FakeSocket,
    random: () => 0.5,
    ...options,
  });
  clients.push(client);
  await settle();
  return client;
}

const settle = () => vi.advanceTimersByTimeAsync(0);

function record(client: SignalingClient): string[] {
  const events: string[] = [];
  for (const type of ['ready', 'joined', 'left', 'away', 'back', 'signal', 'error'] as const)
    client.addEventListener(type, (event) => events.push(event.type));
  client.addEventListener('statechange', () => events.push(client.state));
  return events;
}

const sent = (socket: FakeSocket) => socket.sent.map((text) => JSON.parse(text));

describe('joining a room', () => {
  test('S12: waits for welcome, sends hello with a fresh token, and becomes ready', async () => {
    let asked = 0;
    const token = async () => `token-${++asked}`;
    const client = await connect({ token, meta: 'me' });
    const socket = FakeSocket.last;
    expect(socket.url).toBe(`wss://signal.example/v1/rooms/${ROOM}`);
    expect(socket.protocol).toBe('doyen.signal.v1');
    expect(socket.sent).toEqual([]);
    expect([client.state, client.peer]).toEqual(['connecting', undefined]);
    socket.admit({ peers: [{ peer: 'other', meta: 'm' }], iceServers: [{ urls: 'stun:s' }] });
    expect(sent(socket)).toEqual([{ type: 'hello', token: 'token-1', meta: 'me' }]);
    expect([client.state, client.peer]).toEqual(['ready', 'me']);
    expect([...client.peers.values()]).toEqual([{ peer: 'other', meta: 'm' }]);
    expect(client.iceServers).toEqual([{ urls: 'stun:s' }]);
    socket.end(1006);
    await vi.advanceTimersByTimeAsync(500);
    FakeSocket.last.receive(WELCOME);
    expect(sent(FakeSocket.last)).toEqual([
      { type: 'hello', token: 'token-2', resume: 'token-1', meta: 'me' },
    ]);
  });

  test('S12b: sends a hello without credentials in the URL, and only there', async () => {
    await connect({ url: 'wss://signal.example/v1?region=a%20b', meta: 'me' });
    const socket = FakeSocket.last;
    const hello = encodeURIComponent('{"type":"hello","meta":"me"}');
    expect(socket.url).toBe(`wss://signal.example/v1/rooms/${ROOM}?region=a%20b&hello=${hello}`);
    socket.receive({ ...WELCOME, hasHello: true });
    expect(socket.sent).toEqual([]);
  });

  test('S12b: repeats the hello if a proxy removed it, and keeps a resume token out of the URL', async () => {
    await connect({ meta: 'me' });
    FakeSocket.last.admit();
    expect(sent(FakeSocket.last)).toEqual([{ type: 'hello', meta: 'me' }]);
    FakeSocket.last.end(1006);
    await vi.advanceTimersByTimeAsync(500);
    expect(FakeSocket.last.url).toBe(`wss://signal.example/v1/rooms/${ROOM}`);
  });

  test('S21: tracks presence and emits each change once', async () => {
    const client = await connect();
    const events = record(client);
    const socket = FakeSocket.last;
    socket.admit();
    socket.receive({ type: 'joined', peer: 'a', meta: 'm', seq: 1 });
    socket.receive({ type: 'joined', peer: 'a', meta: 'm', seq: 1 });
    socket.receive({ type: 'away', peer: 'a', seq: 2 });
    expect(client.peers.get('a')).toEqual({ peer: 'a', meta: 'm', away: true });
    socket.receive({ type: 'away', peer: 'a', seq: 3 });
    socket.receive({ type: 'back', peer: 'a', seq: 4 });
    expect(client.peers.get('a')).toEqual({ peer: 'a', meta: 'm' });
    socket.receive({ type: 'left', peer: 'a', reason: 'bye', seq: 5 });
    socket.receive({ type: 'left', peer: 'a', reason: 'bye', seq: 6 });
    expect(client.peers.size).toBe(0);
    expect(events).toEqual(['ready', 'ready', 'joined', 'away', 'back', 'left']);
  });

  test('S4: a full peer list replaces the view and emits the differences', async () => {
    const client = await connect();
    FakeSocket.last.admit({ peers: [{ peer: 'a' }, { peer: 'b' }, { peer: 'c', away: true }] });
    const events: string[] = [];
    for (const type of ['joined', 'left', 'away', 'back'] as const)
      client.addEventListener(type, (event) => events.push(`${type} ${event.peer}`));
    const peers = [{ peer: 'b', away: true }, { peer: 'c' }, { peer: 'd', away: true }];
    FakeSocket.last.receive({ type: 'peers', peers, seq: 9 });
    expect(events).toEqual(['left a', 'joined d', 'away b', 'back c', 'away d']);
    expect([...client.peers.values()].sort((x, y) => (x.peer < y.peer ? -1 : 1))).toEqual(peers);
  });

  test('S10: a server cannot grow the view without bound', async () => {
    const client = await connect();
    FakeSocket.last.admit();
    for (let i = 0; i < 3_000; i += 1)
      FakeSocket.last.receive({ type: 'joined', peer: `p${i}`, seq: i });
    expect(client.peers.size).toBe(1_024);
  });

  test('S8: nothing that a server sends makes the client throw', async () => {
    const client = await connect();
    FakeSocket.last.admit();
    const types = ['welcome', 'ready', 'peers', 'joined', 'left', 'signal', 'error', '__proto__'];
    const almost = fc.record(
      {
        type: fc.constantFrom(...types),
        peer: fc.anything(),
        peers: fc.anything(),
        from: fc.anything(),
        data: fc.anything(),
        code: fc.anything(),
        seq: fc.anything(),
        heartbeatMs: fc.anything(),
      },
      { requiredKeys: [] },
    );
    const text = fc.oneof(fc.string(), fc.json(), almost.map(jsonOrNothing));
    await fc.assert(fc.property(text, (given) => FakeSocket.last.receive(given)));
    expect(client.state).toBe('ready');
    FakeSocket.last.receive({ type: 'joined', peer: 'still-here', seq: 1 });
    expect(client.peers.has('still-here')).toBe(true);
  });
});

describe('sending', () => {
  test('S2: outgoing signals name only the recipient, and incoming ones carry the sender', async () => {
    const client = await connect();
    expect(client.send('a', 'early')).toBe(false);
    FakeSocket.last.admit();
    expect(client.send('a', 'data', 'r1')).toBe(true);
    expect(sent(FakeSocket.last).at(-1)).toEqual({
      type: 'signal',
      to: 'a',
      data: 'data',
      ref: 'r1',
    });
    const signals: unknown[] = [];
    client.addEventListener('signal', ({ from, data }) => signals.push([from, data]));
    client.addEventListener('error', ({ code, ref }) => signals.push([code, ref]));
    FakeSocket.last.receive({ type: 'signal', from: 'a', data: 'answer' });
    FakeSocket.last.receive({ type: 'error', code: 'no_such_peer', ref: 'r1' });
    expect(signals).toEqual([
      ['a', 'answer'],
      ['no_such_peer', 'r1'],
    ]);
  });

  test('S10: rejects oversized signals locally to avoid being disconnected', async () => {
    const client = await connect();
    FakeSocket.last.admit();
    const errors: unknown[] = [];
    client.addEventListener('error', ({ code, ref }) => errors.push([code, ref]));
    const count = FakeSocket.last.sent.length;
    expect(client.send('a', 'x'.repeat(12 * 1024 + 1), 'big')).toBe(false);
    expect(client.send('a', '"'.repeat(9 * 1024), 'quoted')).toBe(false);
    expect(errors).toEqual([
      ['too_large', 'big'],
      ['too_large', 'quoted'],
    ]);
    expect(client.send('a', 'x'.repeat(12 * 1024))).toBe(true);
    FakeSocket.last.bufferedAmount = 2 * 1024 * 1024;
    expect(client.send('a', 'x')).toBe(false);
    expect(FakeSocket.last.sent.length).toBe(count + 1);
  });
});

describe('reconnecting', () => {
  /**
   * Ends `count` attempts with `code`, and returns the seconds that the client waited after each.
   */
  async function waitsAfter(code: number, count: number): Promise<number[]> {
    const client = await connect({ random: () => 0.999 });
    const waits: number[] = [];
    for (let i = 0; i < count; i += 1) {
      FakeSocket.last.end(code);
      expect(client.state).toBe('waiting');
      const start = Date.now();
      await vi.advanceTimersToNextTimerAsync();
      expect(client.state).toBe('connecting');
      waits.push(Math.round((Date.now() - start) / 1_000));
    }
    return waits;
  }

  test('S22: backs off exponentially from 1 s to 30 s with full jitter', async () => {
    expect(await waitsAfter(1013, 8)).toEqual([1, 2, 4, 8, 16, 30, 30, 30]);
  });

  test('S22: retries a server that does not answer every 2 s, for 400 attempts', async () => {
    expect(await waitsAfter(1006, 402)).toEqual([1, ...Array(399).fill(2), 30, 30]);
  });

  test('S22: returns promptly if the server fails again soon after an outage', async () => {
    await waitsAfter(1006, 10);
    FakeSocket.last.admit();
    const count = FakeSocket.made.length;
    FakeSocket.last.end(1006);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(FakeSocket.made.length).toBe(count + 1);
  });

  test('S22: retries a refused connection even if no close event follows the error', async () => {
    const client = await connect();
    FakeSocket.last.fail();
    expect(client.state).toBe('waiting');
  });

  test('S22: jitter can reduce even the longest delay to almost zero', async () => {
    await connect({ random: () => 0 });
    for (let i = 0; i < 10; i += 1) {
      FakeSocket.last.end(1006);
      await vi.advanceTimersByTimeAsync(1);
    }
    expect(FakeSocket.made.length).toBe(11);
  });

  test('S22: resets the backoff only after 10 s in the room', async () => {
    await connect();
    for (let i = 0; i < 4; i += 1) {
      FakeSocket.last.end(1013);
      await vi.advanceTimersByTimeAsync(8_000);
    }
    FakeSocket.last.admit();
    await vi.advanceTimersByTimeAsync(9_000);
    FakeSocket.last.end(1006);
    const count = FakeSocket.made.length;
    await vi.advanceTimersByTimeAsync(7_900);
    expect(FakeSocket.made.length).toBe(count);
    await vi.advanceTimersByTimeAsync(200);
    expect(FakeSocket.made.length).toBe(count + 1);
    FakeSocket.last.admit();
    await vi.advanceTimersByTimeAsync(10_000);
    FakeSocket.last.end(1006);
    await vi.advanceTimersByTimeAsync(500);
    expect(FakeSocket.made.length).toBe(count + 2);
  });

  test('S22: close codes 1003, 1008, 4400, 4401 and 4409 are fatal, and all others are retried', async () => {
    const failing: number[] = [];
    for (const code of [
      1000, 1001, 1003, 1006, 1008, 1009, 1012, 1013, 4400, 4401, 4408, 4409, 4429, 4503,
    ]) {
      const client = await connect();
      FakeSocket.last.end(code);
      if (client.state === 'failed') failing.push(client.code ?? 0);
      else expect(client.state).toBe('waiting');
      client.close();
    }
    expect(failing).toEqual([1003, 1008, 4400, 4401, 4409]);
    const count = FakeSocket.made.length;
    await vi.advanceTimersByTimeAsync(120_000);
    expect(FakeSocket.made.length).toBe(count);
  });

  test('B11: a pause while connecting is not blamed on the server', async () => {
    const client = await connect();
    const socket = FakeSocket.last;
    // Fake timers cannot pause, so this shows that the timer which is overdue first ends nothing.
    await vi.advanceTimersToNextTimerAsync();
    socket.admit();
    expect(client.state).toBe('ready');
  });

  test('S12: ignores a ready that no welcome has preceded, and tries again later', async () => {
    const client = await connect();
    const socket = FakeSocket.last;
    socket.receive({ type: 'ready', peer: 'me', resume: 'token-1', peers: [], seq: 0 });
    await vi.advanceTimersByTimeAsync(500);
    expect([client.state, socket.sent]).toEqual(['connecting', []]);

    await vi.advanceTimersByTimeAsync(30_000);
    expect(FakeSocket.last).not.toBe(socket);
  });

  test('S16: spreads reconnects evenly over the window given in draining', async () => {
    let state = 1;
    // A deterministic uniform generator.
    const random = () => {
      state = (state * 48_271) % 2_147_483_647;
      return state / 2_147_483_647;
    };
    const bins = new Array<number>(10).fill(0);
    for (let i = 0; i < 500; i += 1) {
      await connect({ random });
      const socket = FakeSocket.last;
      socket.admit();
      socket.receive({ type: 'draining', spreadMs: 10_000 });
      socket.end(1012);
    }
    let before = 500;
    for (let bin = 0; bin < 10; bin += 1) {
      await vi.advanceTimersByTimeAsync(1_000);
      bins[bin] = FakeSocket.made.length - before;
      before = FakeSocket.made.length;
    }
    expect(before).toBe(1_000);
    const chiSquare = bins.reduce((sum, count) => sum + (count - 50) ** 2 / 50, 0);
    // 27.9 is the 0.999 quantile for nine degrees of freedom.
    expect(chiSquare).toBeLessThan(27.9);
  });

  test('S5: the backoff does not grow when a room moves every few seconds', async () => {
    const client = await connect();
    for (let moves = 0; moves < 8; moves += 1) {
      FakeSocket.last.admit();
      await vi.advanceTimersByTimeAsync(3_000);
      FakeSocket.last.receive({ type: 'draining', spreadMs: 1_000 });
      FakeSocket.last.end(1012);
      await vi.advanceTimersByTimeAsync(1_000);
      expect(client.state).toBe('connecting');
    }
  });

  test('S22: repeated draining cannot cause a tight reconnect loop', async () => {
    await connect();
    for (let i = 0; i < 60; i += 1) {
      const socket = FakeSocket.last;
      if (socket.readyState === 0) {
        socket.admit();
        socket.receive({ type: 'draining', spreadMs: 0 });
        socket.end(1012);
      }
      await vi.advanceTimersByTimeAsync(1_000);
    }
    expect(FakeSocket.made.length).toBeLessThan(12);
  });

  test('S22: times out a stalled attempt, before or after welcome', async () => {
    const client = await connect();
    await vi.advanceTimersByTimeAsync(10_000);
    expect([client.state, FakeSocket.last.closedWith]).toEqual(['waiting', 1005]);
    await vi.advanceTimersByTimeAsync(500);
    FakeSocket.last.receive(WELCOME);
    await vi.advanceTimersByTimeAsync(29_000);
    expect(client.state).toBe('connecting');
    await vi.advanceTimersByTimeAsync(1_000);
    expect(client.state).toBe('waiting');
  });

  test('S24: pings at the requested interval and drops an unresponsive socket', async () => {
    const client = await connect();
    const socket = FakeSocket.last;
    socket.admit();
    await vi.advanceTimersByTimeAsync(25_000);
    expect(socket.sent.at(-1)).toBe('{"type":"ping"}');
    socket.receive('{"type":"pong"}');
    await vi.advanceTimersByTimeAsync(25_000 + 9_000);
    expect(client.state).toBe('ready');
    await vi.advanceTimersByTimeAsync(1_000);
    expect([client.state, socket.closedWith]).toEqual(['waiting', 1005]);
    socket.receive({ type: 'joined', peer: 'ghost', seq: 1 });
    socket.end(4401);
    expect([client.state, client.peers.size]).toEqual(['waiting', 0]);
  });

  test('S24: answers server pings', async () => {
    await connect();
    FakeSocket.last.admit();
    FakeSocket.last.receive('{"type":"ping"}');
    expect(FakeSocket.last.sent.at(-1)).toBe('{"type":"pong"}');
  });

  test('S22: reconnectNow() skips the backoff, or probes an open socket', async () => {
    const client = await connect();
    FakeSocket.last.end(1006);
    client.reconnectNow();
    client.reconnectNow();
    await settle();
    expect(FakeSocket.made.length).toBe(2);
    FakeSocket.last.admit();
    client.reconnectNow();
    expect(FakeSocket.last.sent.at(-1)).toBe('{"type":"ping"}');
    await vi.advanceTimersByTimeAsync(1_000);
    expect(client.state).toBe('connecting');
  });

  test('W17: reconnectNow() replaces an attempt that hangs on the previous network', async () => {
    const client = await connect();
    client.reconnectNow();
    await settle();
    expect(FakeSocket.made.map(({ readyState }) => readyState)).toEqual([2, 0]);
  });

  test('W17: after a failed probe, four attempts get 3 s each, and later ones the usual time', async () => {
    const client = await connect();
    FakeSocket.last.admit();
    const onAnswer = vi.fn();
    client.probe(2_000, onAnswer);
    await vi.advanceTimersByTimeAsync(2_000 + 4 * 3_000);
    expect(FakeSocket.made).toHaveLength(6);
    await vi.advanceTimersByTimeAsync(9_000);
    expect(FakeSocket.made).toHaveLength(6);
    // A new socket says nothing about whose network had failed (M22).
    FakeSocket.last.admit();
    expect(onAnswer).not.toHaveBeenCalled();
    client.probe(2_000, onAnswer);
    FakeSocket.last.receive({ type: 'pong' });
    expect(onAnswer).toHaveBeenCalledOnce();
  });

  test('S22: reports a token() failure and retries', async () => {
    const tokens: (() => string)[] = [
      () => {
        throw new Error('offline');
      },
      () => 'x'.repeat(9_000),
      () => 'good',
    ];
    const errors: string[] = [];
    const client = connectSignaling({
      url: 'wss://signal.example',
      room: ROOM,
      WebSocket: FakeSocket,
      random: () => 0.5,
      token: () => (tokens.shift() ?? (() => 'good'))(),
    });
    clients.push(client);
    client.addEventListener('error', ({ code }) => errors.push(code));
    await vi.advanceTimersByTimeAsync(2_000);
    expect(errors).toEqual(['token_failed', 'token_failed']);
    expect(FakeSocket.made.length).toBe(1);
  });

  test('S10: reports a non-string token and sends nothing', async () => {
    const given = { url: 'wss://signal.example', room: ROOM, WebSocket: FakeSocket };
    const client = connectSignaling({ ...given, token: () => null as never });
    clients.push(client);
    const causes: unknown[] = [];
    client.addEventListener('error', ({ cause }) => causes.push(cause));
    await settle();
    expect(causes).toEqual([new TypeError('token must be at most 8192 bytes, got null')]);
    expect(FakeSocket.made).toEqual([]);
  });

  test('S22: fails permanently if the page blocks the socket', async () => {
    class Blocked extends FakeSocket {
      constructor(url: string) {
        super(url);
        throw new Error('mixed content');
      }
    }
    const errors: string[] = [];
    const client = connectSignaling({ url: 'ws://signal.example', room: ROOM, WebSocket: Blocked });
    client.addEventListener('error', ({ code }) => errors.push(code));
    await settle();
    expect([client.state, client.code, errors]).toEqual(['failed', undefined, ['socket_blocked']]);
  });
});

describe('closing', () => {
  test('S21: close() sends bye once and cleans up', async () => {
    const client = await connect();
    const events = record(client);
    const socket = FakeSocket.last;
    socket.admit();
    client.close();
    client.close();
    socket.end(1000);
    socket.receive({ type: 'joined', peer: 'late', seq: 1 });
    expect(socket.sent.filter((text) => text === '{"type":"bye"}').length).toBe(1);
    expect(socket.closedWith).toBe(1000);
    expect(events).toEqual(['ready', 'ready', 'closed']);
    expect([client.peer, client.send('a', 'x')]).toEqual([undefined, false]);
    client.reconnectNow();
    await settle();
    expect([FakeSocket.made.length, vi.getTimerCount()]).toEqual([1, 0]);
  });

  test('S22: opens no socket if closed while waiting for a token', async () => {
    const client = await connect({ token: () => new Promise<string>(() => undefined) });
    client.close();
    await vi.advanceTimersByTimeAsync(60_000);
    expect([FakeSocket.made.length, client.state]).toEqual([0, 'closed']);
  });

  test('S22: closes on abort, even if the signal was already aborted', async () => {
    const controller = new AbortController();
    const client = await connect({ signal: controller.signal });
    FakeSocket.last.admit();
    controller.abort();
    expect(client.state).toBe('closed');
    const stillborn = await connect({ signal: controller.signal });
    expect([stillborn.state, FakeSocket.made.length]).toEqual(['closed', 1]);
  });

  test('S21: a statechange listener can close the client', async () => {
    const client = await connect();
    const events = record(client);
    client.addEventListener('statechange', () => client.close());
    FakeSocket.last.admit();
    expect(events).toEqual(['ready', 'closed']);
  });
});

test('S25: rejects invalid options by name', () => {
  const options = { url: 'wss://signal.example/v1', room: ROOM, WebSocket: FakeSocket };
  const make = (change: object) => () => connectSignaling({ ...options, ...change });
  expect(make({ url: 'signal.example' })).toThrow(/url must be a ws: or wss: address/);
  expect(make({ url: 'https://signal.example' })).toThrow(RangeError);
  expect(make({ room: 'short' })).toThrow(/room must be 22 to 64 characters/);
  expect(make({ meta: 'x'.repeat(1_025) })).toThrow(RangeError);
});

test('S25: accepts a URL with a trailing slash or a query', async () => {
  await connect({ url: 'wss://signal.example/a/v1/?x=1', token: () => 'token' });
  expect(FakeSocket.last.url).toBe(`wss://signal.example/a/v1/rooms/${ROOM}?x=1`);
});

function jsonOrNothing(value: unknown): string {
  try {
    return JSON.stringify(value) ?? '';
  } catch {
    // Cycles and BigInts cannot be serialized.
    return '';
  }
}
