import { EventEmitter, once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, expectTypeOf, test, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import type { GateRequest } from '../src/server/gate-request.ts';
import { type Gate, type GateOptions, gate } from '../src/server/index.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** A fake server-side `ws` socket. */
class Socket extends EventEmitter {
  closed: { readonly code: number; readonly reason: unknown } | null = null;
  isTerminated = false;
  readyState = 1;

  close(code: number, text: string): void {
    this.closed ??= { code, reason: text.startsWith('{') ? JSON.parse(text) : text };
  }

  terminate(): void {
    this.isTerminated = true;
    this.emit('close', 1006);
  }

  /** Simulates the client closing or acknowledging a close. */
  end(code = 1001): void {
    this.emit('close', code);
  }
}

interface Arrival {
  readonly epoch: number | string;
  readonly holder?: string;
  readonly cluster?: string;
  readonly room?: string;
  readonly guest?: boolean;
}

function open(options?: GateOptions) {
  const guard = gate(options);
  return { guard, connect: (arrival: Arrival) => connect(guard, arrival) };
}

function connect(guard: Gate, arrival: Arrival) {
  const socket = new Socket();
  const isAdmitted = guard.admit(socket, { url: addressOf(arrival) });
  return Object.assign(socket, { isAdmitted });
}

function addressOf({ epoch, holder = 'a', cluster = 'c', room = 'r', guest }: Arrival): string {
  const query = new URLSearchParams({
    'doyen-cluster': cluster,
    'doyen-epoch': String(epoch),
    'doyen-holder': holder,
    ...(guest && { 'doyen-guest': '1' }),
  });
  return `/${room}?${query}`;
}

describe('the gate', () => {
  test('Y6: admits one leader and closes it when a higher epoch connects', () => {
    const { guard, connect } = open();
    const older = connect({ epoch: 1, holder: 'a' });
    const newer = connect({ epoch: 2, holder: 'b' });
    expect([older.isAdmitted, newer.isAdmitted]).toEqual([true, true]);
    const reason = { verdict: 'stale', high: 2, isHeld: true };
    expect(older.closed).toEqual({ code: 4409, reason });
    expect(newer.closed).toBeNull();
    expect(guard.counts).toEqual({ leaders: 1, guests: 0, remembered: 0, fenced: 1 });
  });

  test('Y6: ignores late writes from a fenced leader and terminates it if it does not close', () => {
    const { connect } = open();
    const older = connect({ epoch: 1, holder: 'a' });
    const received: string[] = [];
    older.on('message', (text) => received.push(text));
    connect({ epoch: 2, holder: 'b' });
    older.emit('message', 'late');
    expect(received).toEqual([]);
    vi.advanceTimersByTime(999);
    expect(older.isTerminated).toBe(false);
    vi.advanceTimersByTime(1);
    expect(older.isTerminated).toBe(true);
  });

  test('Y6: rejects a lower epoch as stale and reports the highest epoch', () => {
    const { guard, connect } = open();
    connect({ epoch: 7, holder: 'b' });
    const late = connect({ epoch: 6, holder: 'a' });
    expect(late.isAdmitted).toBe(false);
    const reason = { verdict: 'stale', high: 7, isHeld: true };
    expect(late.closed).toEqual({ code: 4409, reason });
    expect(guard.counts).toMatchObject({ leaders: 1, fenced: 1 });
  });

  test('Y6: refuses another holder of the same epoch as a conflict', () => {
    const { connect } = open();
    const first = connect({ epoch: 3, holder: 'a' });
    const second = connect({ epoch: 3, holder: 'b' });
    expect([second.isAdmitted, second.closed?.reason]).toEqual([
      false,
      { verdict: 'conflict', high: 3, isHeld: true },
    ]);
    expect(first.closed).toBeNull();
  });

  test('Y6: a reconnecting leader replaces its own connection', () => {
    const { guard, connect } = open();
    const old = connect({ epoch: 3 });
    const fresh = connect({ epoch: 3 });
    expect([fresh.isAdmitted, old.closed?.code]).toEqual([true, 4410]);
    old.end();
    expect(guard.counts).toMatchObject({ leaders: 1, fenced: 0 });
    expect(connect({ epoch: 2, holder: 'b' }).isAdmitted).toBe(false);
  });

  test('Y6: isolates clusters, rooms and scopes', () => {
    const { guard, connect } = open({ scope: ({ url = '' }) => (/^\/s/.test(url) ? 's' : '') });
    connect({ epoch: 5 });
    for (const other of [{ cluster: 'd' }, { room: 'q' }, { room: 's' }]) {
      expect(connect({ epoch: 1, holder: 'b', ...other }).isAdmitted).toBe(true);
    }
    expect(guard.counts.leaders).toBe(4);
  });

  test('Y6: admits plain clients without counting them', () => {
    const { guard } = open();
    expect(guard.admit(new Socket(), { url: '/r' })).toBe(true);
    expect(guard.admit(new Socket(), { url: '/r?token=1' })).toBe(true);
    expect(guard.counts.leaders).toBe(0);
  });

  test.each([
    { epoch: 0 },
    { epoch: -1 },
    { epoch: 1.5 },
    { epoch: '1e3' },
    { epoch: '' },
    { epoch: 2 ** 53 - 1 },
    { epoch: 2 ** 52 },
    { epoch: '99999999999999999999' },
    { epoch: 1, holder: '' },
    { epoch: 1, holder: '\0' },
    { epoch: 1, cluster: 'x'.repeat(129) },
    { epoch: 1, room: 'x'.repeat(1_025) },
  ])('Y6: rejects malformed parameters with 4400 (%#)', (arrival) => {
    const { guard, connect } = open();
    const socket = connect(arrival);
    expect([socket.isAdmitted, socket.closed?.code]).toEqual([false, 4400]);
    expect(guard.counts).toEqual({ leaders: 0, guests: 0, remembered: 0, fenced: 0 });
  });
});

describe('the gate’s high-water mark', () => {
  test('Y6: outlives its connection by 10 s, and refusals include the remaining time', () => {
    const { guard, connect } = open();
    connect({ epoch: 4 }).end();
    vi.advanceTimersByTime(4_000);
    const reason = { verdict: 'stale', high: 4, isHeld: false, forgetMs: 6_000 };
    expect(connect({ epoch: 3, holder: 'b' }).closed?.reason).toEqual(reason);
    expect(guard.highestEpoch({ cluster: 'c', room: 'r' })).toBe(4);
    vi.advanceTimersByTime(6_000);
    expect(guard.counts.remembered).toBe(0);
    expect(guard.highestEpoch({ cluster: 'c', room: 'r' })).toBe(0);
    expect(connect({ epoch: 1, holder: 'b' }).isAdmitted).toBe(true);
  });

  test('Y6: rememberMs Infinity never forgets', () => {
    const { connect } = open({ rememberMs: Number.POSITIVE_INFINITY });
    connect({ epoch: 4 }).end();
    vi.advanceTimersByTime(1e9);
    const reason = { verdict: 'stale', high: 4, isHeld: false };
    expect(connect({ epoch: 3, holder: 'b' }).closed?.reason).toEqual(reason);
  });

  test('Y6: is cleared when the last member leaves', () => {
    const { connect } = open();
    connect({ epoch: 4 }).end(4000);
    expect(connect({ epoch: 1, holder: 'b' }).isAdmitted).toBe(true);
  });

  test('Y6: asks a new leader to retry shortly while the old socket is closing', () => {
    const { connect } = open();
    const leaving = connect({ epoch: 4 });
    leaving.readyState = 2;
    const early = connect({ epoch: 1, holder: 'b' });
    expect(early.closed?.reason).toMatchObject({ isHeld: false, forgetMs: 200 });
    leaving.end(4000);
    expect(connect({ epoch: 1, holder: 'b' }).isAdmitted).toBe(true);
  });

  test('Y6: ignores a last-member close from a superseded connection', () => {
    const { connect } = open();
    const old = connect({ epoch: 4, holder: 'a' });
    connect({ epoch: 5, holder: 'b' });
    old.end(4000);
    expect(connect({ epoch: 4, holder: 'a' }).isAdmitted).toBe(false);
  });

  test('Y6: evicts the oldest room beyond maxRooms', () => {
    const { guard, connect } = open({ maxRooms: 2 });
    for (const room of ['one', 'two', 'three']) connect({ epoch: 4, room }).end();
    expect(guard.counts.remembered).toBe(2);
    expect(connect({ epoch: 1, holder: 'b', room: 'one' }).isAdmitted).toBe(true);
    expect(connect({ epoch: 1, holder: 'b', room: 'three' }).isAdmitted).toBe(false);
  });
});

describe('guests', () => {
  test('Y7: a fenced leader can connect as a guest and is counted separately', () => {
    const { guard, connect } = open();
    const leader = connect({ epoch: 5, holder: 'b' });
    const guest = connect({ epoch: 4, holder: 'a', guest: true });
    expect([guest.isAdmitted, guest.closed, leader.closed]).toEqual([true, null, null]);
    expect(guard.counts).toMatchObject({ leaders: 1, guests: 1 });
    const again = connect({ epoch: 4, holder: 'a', guest: true });
    expect([again.isAdmitted, guest.closed?.code]).toEqual([true, 4410]);
    guest.end();
    again.end();
    expect(guard.counts).toMatchObject({ leaders: 1, guests: 0 });
  });

  test('Y7: a guest with the highest epoch is admitted as the leader', () => {
    const { guard, connect } = open();
    expect(connect({ epoch: 4, guest: true }).isAdmitted).toBe(true);
    expect(guard.counts).toMatchObject({ leaders: 1, guests: 0 });
  });

  test('Y7c: the newest guest is promoted, and then fences older leaders', () => {
    const { guard, connect } = open();
    const leader = connect({ epoch: 5, holder: 'c' });
    connect({ epoch: 3, holder: 'a', guest: true });
    const newest = connect({ epoch: 4, holder: 'b', guest: true });
    leader.end(4000);
    expect(guard.counts).toMatchObject({ leaders: 1, guests: 1 });
    expect(connect({ epoch: 3, holder: 'a' }).closed?.code).toBe(4409);
    newest.end();
    expect(guard.counts).toMatchObject({ leaders: 0, guests: 1, remembered: 1 });
  });

  test('Y7: guests beyond maxGuests are rejected with 4429', () => {
    const { connect } = open({ maxGuests: 1 });
    connect({ epoch: 5, holder: 'b' });
    connect({ epoch: 4, holder: 'a', guest: true });
    const third = connect({ epoch: 4, holder: 'c', guest: true });
    expect([third.isAdmitted, third.closed?.code]).toEqual([false, 4429]);
  });

  test('Y6, Y7: no state remains after everyone has left', () => {
    const { guard, connect } = open();
    const sockets = [
      connect({ epoch: 5, holder: 'b' }),
      connect({ epoch: 4, holder: 'a', guest: true }),
      connect({ epoch: 6, holder: 'c' }),
    ];
    for (const socket of sockets) socket.end();
    vi.advanceTimersByTime(10_000);
    expect(guard.counts).toEqual({ leaders: 0, guests: 0, remembered: 0, fenced: 1 });
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('authorization', () => {
  const isAda = async ({ url }: GateRequest) => url?.includes('ada') === true;

  test('Y6: an unauthorized client can neither displace the leader nor read the document', async () => {
    const guard = gate({ authorize: isAda });
    const leader = new Socket();
    const isAdmitted = await guard.admit(leader, { url: addressOf({ epoch: 1, holder: 'ada' }) });
    expect(isAdmitted).toBe(true);
    for (const url of [addressOf({ epoch: 1_000_000, holder: 'evil' }), '/r']) {
      const intruder = new Socket();
      expect(await guard.admit(intruder, { url })).toBe(false);
      expect(intruder.closed).toEqual({ code: 4403, reason: 'unauthorized' });
      intruder.end();
    }
    expect(leader.closed).toBeNull();
    expect(guard.highestEpoch({ cluster: 'c', room: 'r' })).toBe(1);
  });

  test('Y6: a leader that disconnects during authorization occupies no slot', async () => {
    const guard = gate({ authorize: isAda });
    const socket = new Socket();
    const admission = guard.admit(socket, { url: addressOf({ epoch: 1, holder: 'ada' }) });
    socket.readyState = 3;
    socket.end();
    expect(await admission).toBe(false);
    expect(guard.counts.leaders).toBe(0);
  });

  test('Y6: an error in authorize closes the connection and rejects admit()', async () => {
    const failure = new Error('the database of users is away');
    const guard = gate({ authorize: () => Promise.reject(failure) });
    const socket = new Socket();
    await expect(guard.admit(socket, { url: '/r' })).rejects.toBe(failure);
    expect(socket.closed?.code).toBe(4403);
    socket.end();
  });

  test('Y6: messages sent during authorization are not lost', async () => {
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
    await once(server, 'listening');
    const login = new EventEmitter();
    const guard = gate({ authorize: () => once(login, 'done').then(() => true) });
    const received = new Promise((resolve) => {
      server.on('connection', async (socket, request) => {
        if (await guard.admit(socket, request)) socket.on('message', (data) => resolve(`${data}`));
      });
    });
    const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}/r`);
    await once(client, 'open');
    await new Promise((resolve) => client.send('early', resolve));
    // A second client's handshake shows that the server has processed earlier traffic.
    await once(new WebSocket(client.url), 'open');
    login.emit('done');
    expect(await received).toBe('early');
    for (const socket of server.clients) socket.terminate();
    server.close();
  });
});

test('admit() is typed as async only with authorize', () => {
  expectTypeOf(gate().admit).returns.toEqualTypeOf<boolean>();
  expectTypeOf(gate({ authorize: () => true }).admit).returns.toEqualTypeOf<Promise<boolean>>();
});

test.each([
  [{ maxGuests: -1 }, RangeError],
  [{ rememberMs: '10' }, TypeError],
  [{ scope: 'user' }, TypeError],
  [{ authorize: null }, TypeError],
  [{ rooms: 5 }, TypeError],
])('errors name the invalid option (%#)', (options, ErrorClass) => {
  const [name = ''] = Object.keys(options);
  expect(() => gate(options as never)).toThrow(ErrorClass);
  expect(() => gate(options as never)).toThrow(name);
});
