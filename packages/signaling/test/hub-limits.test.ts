import { describe, expect, test } from 'vitest';
import { DEFAULT_LIMITS, resolveLimits, type SignalingLimits } from '../src/hub/limits.ts';
import { HubDriver, ROOM } from './hub-driver.ts';

interface LimitCase {
  readonly limits: Partial<SignalingLimits>;
  /** Brings the hub to its limit. */
  readonly reach: (driver: HubDriver) => void;
  /** Exceeds the limit by one. */
  readonly exceed: (driver: HubDriver) => void;
  readonly closed?: readonly [socket: string, code: number];
  readonly error?: readonly [socket: string, code: string];
}

const signal = (length: number) => ({ type: 'signal', to: 'x', data: 'd'.repeat(length) });
const enter = (driver: HubDriver, count: number, fields = {}): void => {
  for (let i = 0; i < count; i += 1) driver.enter(`s${i}`, fields);
};
const ping = (driver: HubDriver, count: number): void => {
  for (let i = 0; i < count; i += 1) driver.send('s0', { type: 'ping' });
};

const cases: Record<keyof Omit<SignalingLimits, 'heartbeatMs' | 'maxBufferedBytes'>, LimitCase> = {
  maxMessageBytes: {
    limits: { maxMessageBytes: 100 },
    reach: (driver) => {
      driver.enter('s0');
      driver.send('s0', `{"type":"ping"${' '.repeat(85)}}`);
    },
    exceed: (driver) => driver.send('s0', `{"type":"ping"${' '.repeat(86)}}`),
    closed: ['s0', 1009],
  },
  helloTimeoutMs: {
    limits: {},
    reach: (driver) => {
      driver.open('s0');
      driver.pass(4_000);
      driver.send('s0', { type: 'pong' });
    },
    exceed: (driver) => driver.pass(1_000),
    closed: ['s0', 4408],
  },
  idleTimeoutMs: {
    limits: {},
    reach: (driver) => {
      driver.enter('s0');
      driver.pass(59_000);
    },
    exceed: (driver) => driver.pass(1_000),
    closed: ['s0', 1001],
  },
  resumeWindowMs: {
    limits: { resumeWindowMs: 3_000 },
    reach: (driver) => {
      enter(driver, 2);
      driver.drop('s1');
      driver.pass(2_000);
    },
    exceed: (driver) => {
      driver.pass(1_000);
      if (driver.last('s0')?.type === 'left') driver.closed.set('s1', 0);
    },
    closed: ['s1', 0],
  },
  maxRoomPeers: {
    limits: {},
    reach: (driver) => {
      for (let i = 0; i < 64; i += 1) driver.enter(`s${i}`, { address: `home ${i}` });
    },
    exceed: (driver) => {
      driver.open('more', { address: 'there' });
      driver.send('more', { type: 'hello' });
    },
    closed: ['more', 4503],
    error: ['more', 'room_full'],
  },
  messagesPerSec: {
    limits: {},
    reach: (driver) => {
      driver.enter('s0');
      ping(driver, 511);
      driver.pass(1_000);
      ping(driver, 50);
    },
    exceed: (driver) => ping(driver, 1),
    error: ['s0', 'rate_limited'],
  },
  messagesBurst: {
    limits: {},
    reach: (driver) => {
      driver.enter('s0');
      ping(driver, 511 + 511);
    },
    exceed: (driver) => ping(driver, 1),
    closed: ['s0', 4429],
  },
  bytesPerSec: {
    limits: { bytesPerSec: 1_000, bytesBurst: 2_000 },
    reach: (driver) => {
      driver.enter('s0');
      driver.send('s0', signal(1_900));
      driver.pass(1_000);
      driver.send('s0', signal(900));
    },
    exceed: (driver) => driver.send('s0', signal(900)),
    error: ['s0', 'rate_limited'],
  },
  bytesBurst: {
    limits: { bytesPerSec: 1, bytesBurst: 10_000 },
    reach: (driver) => {
      driver.enter('s0');
      driver.send('s0', signal(9_900));
      driver.send('s0', signal(9_800));
    },
    exceed: (driver) => driver.send('s0', signal(300)),
    closed: ['s0', 4429],
  },
  maxBadMessages: {
    limits: {},
    reach: (driver) => {
      driver.enter('s0');
      driver.send('s0', '{');
      driver.send('s0', { type: 'signal', to: 1 });
    },
    exceed: (driver) => driver.send('s0', '[]'),
    closed: ['s0', 4400],
    error: ['s0', 'bad_message'],
  },
  joinsPerIpPerMin: {
    limits: {},
    reach: (driver) => {
      for (let i = 0; i < 1024; i += 1) {
        driver.open(`s${i}`);
        driver.drop(`s${i}`);
      }
    },
    exceed: (driver) => driver.open('more'),
    closed: ['more', 4429],
  },
  maxSocketsPerIp: {
    limits: {},
    reach: (driver) => {
      for (let i = 0; i < 256; i += 1) driver.open(`s${i}`);
    },
    exceed: (driver) => driver.open('more'),
    closed: ['more', 4429],
  },
  maxSockets: {
    limits: { maxSockets: 3 },
    reach: (driver) => enter(driver, 3),
    exceed: (driver) => driver.open('more'),
    closed: ['more', 1013],
  },
  maxRooms: {
    limits: { maxRooms: 2 },
    reach: (driver) => {
      driver.enter('s0', { room: 'one' });
      driver.enter('s1', { room: 'two' });
      driver.enter('s2', { room: 'two' });
    },
    exceed: (driver) => {
      driver.open('more', { room: 'three' });
      driver.send('more', { type: 'hello' });
    },
    closed: ['more', 1013],
  },
  maxPendingHello: {
    limits: { maxPendingHello: 2 },
    reach: (driver) => {
      enter(driver, 2);
      driver.open('p0');
      driver.open('p1');
    },
    exceed: (driver) => driver.open('more'),
    closed: ['more', 1013],
  },
  authDelayMs: {
    limits: { authDelayMs: 3_000 },
    reach: (driver) => {
      driver.verdict = { isAllowed: false };
      driver.open('s0');
      driver.send('s0', { type: 'hello' });
      driver.pass(2_000);
    },
    exceed: (driver) => driver.pass(1_000),
    closed: ['s0', 4401],
    error: ['s0', 'unauthorized'],
  },
  maxAuthDelayMs: {
    limits: {},
    reach: (driver) => {
      driver.verdict = { isAllowed: false };
      for (let i = 0; i < 40; i += 1) {
        driver.open(`s${i}`);
        driver.send(`s${i}`, { type: 'hello' });
      }
      driver.pass(24_000);
    },
    exceed: (driver) => driver.pass(1_000),
    closed: ['s39', 4401],
  },
};

describe('hub limits', () => {
  for (const [name, { limits, reach, exceed, closed, error }] of Object.entries(cases)) {
    test(`S10: enforces ${name} exactly at the limit`, () => {
      const driver = new HubDriver(limits);
      reach(driver);
      if (closed) expect(driver.closed.has(closed[0])).toBe(false);
      else
        expect(driver.of('s0')).not.toContainEqual(expect.objectContaining({ code: error?.[1] }));
      driver.clear();
      exceed(driver);
      if (closed) expect(driver.closed.get(closed[0])).toBe(closed[1]);
      if (error) expect(driver.last(error[0])).toMatchObject({ type: 'error', code: error[1] });
      if (!closed) expect(driver.closed.size).toBe(0);
    });
  }

  test('S10: an authorization timeout closes with 1013', () => {
    const driver = new HubDriver();
    driver.verdict = undefined;
    driver.open('a');
    driver.send('a', { type: 'hello' });
    driver.pass(4_000);
    expect(driver.closed.size).toBe(0);
    driver.pass(1_000);
    expect(driver.closed.get('a')).toBe(1013);
  });

  test('S10: data over 12 KiB and meta over 1 KiB are refused as too_large, with the ref', () => {
    const driver = new HubDriver();
    driver.open('a');
    driver.send('a', { type: 'hello', meta: 'é'.repeat(513) });
    expect(driver.last('a')).toEqual({ type: 'error', code: 'too_large' });
    driver.send('a', { type: 'hello', meta: 'é'.repeat(512) });
    expect(driver.last('a')).toMatchObject({ type: 'ready' });
    driver.send('a', { ...signal(12 * 1024 + 1), ref: 'big' });
    expect(driver.last('a')).toEqual({ type: 'error', code: 'too_large', ref: 'big' });
    driver.send('a', signal(12 * 1024));
    expect(driver.last('a')).toMatchObject({ code: 'no_such_peer' });
    expect(driver.closed.size).toBe(0);
  });

  test('S10: an unknown type gets unsupported and never closes the socket', () => {
    const driver = new HubDriver();
    driver.enter('a');
    for (let i = 0; i < 10; i += 1) driver.send('a', { type: 'subscribe', ref: 'r' });
    expect(driver.last('a')).toEqual({ type: 'error', code: 'unsupported', ref: 'r' });
    expect(driver.closed.size).toBe(0);
  });

  test('S10: retrying after the delay in rate_limited succeeds', () => {
    const driver = new HubDriver({ messagesPerSec: 1, messagesBurst: 2 });
    driver.enter('a');
    driver.send('a', { type: 'ping' });
    driver.send('a', { type: 'signal', to: 'x', data: '', ref: 'r' });
    expect(driver.last('a')).toEqual({
      type: 'error',
      code: 'rate_limited',
      ref: 'r',
      retryMs: 2_000,
    });
    driver.pass(2_000);
    driver.send('a', { type: 'ping' });
    expect(driver.last('a')).toEqual({ type: 'pong' });
  });

  test('S12: authorization failures expire after 15 minutes, even while the address has other sockets', () => {
    const driver = new HubDriver();
    driver.enter('neighbour');
    driver.verdict = { isAllowed: false };
    const refuse = (socket: string): void => {
      driver.open(socket);
      driver.send(socket, { type: 'hello' });
    };
    for (let i = 0; i < 8; i += 1) refuse(`early ${i}`);
    for (let minute = 0; minute < 15; minute += 1) {
      for (const _ of [1, 2]) {
        driver.pass(30_000);
        driver.ping('neighbour');
      }
    }
    refuse('late');
    driver.pass(1_000);
    expect(driver.closed.get('late')).toBe(4401);
  });

  test("S10: one address's limits do not affect another", () => {
    const driver = new HubDriver();
    for (let i = 0; i < 200; i += 1) driver.open(`s${i}`, { address: 'crowd' });
    expect(driver.enter('other', { address: 'alone' }).peer).toBeDefined();
    driver.pass(5_000);
    driver.pass(60_000);
    expect(driver.enter('later', { address: 'crowd' }).peer).toBeDefined();
  });

  test('S10: evicts away members for new ones, longest away first', () => {
    const driver = new HubDriver({ maxRoomPeers: 3 });
    driver.enter('a');
    const b = driver.enter('b');
    const c = driver.enter('c');
    driver.drop('b');
    driver.pass(1_000);
    driver.drop('c');
    driver.enter('d');
    expect(driver.of('a').find(({ type }) => type === 'left')).toMatchObject({
      peer: b.peer,
      reason: 'replaced',
    });
    expect(driver.enter('c2', { resume: c.resume }).peer).toBe(c.peer);
  });

  test('S10: caps away members at maxSockets', () => {
    const driver = new HubDriver({ maxSockets: 5, maxSocketsPerIp: 5 });
    for (let i = 0; i < 20; i += 1) {
      driver.enter(`s${i}`);
      driver.drop(`s${i}`);
    }
    expect(driver.hub.metrics()).toMatchObject({ sockets: 0, away: 5, members: 5, rooms: 1 });
  });

  test('S9, S28: stops tracking a user who has left', () => {
    const driver = new HubDriver();
    driver.verdict = { isAllowed: true, user: 'alice' };
    driver.enter('a');
    expect(driver.hub.metrics().addresses).toBe(2);
    driver.drop('a');
    driver.pass(60_000);
    expect(driver.hub.isEmpty).toBe(true);
  });

  test('S10: bounds the number of tracked idle addresses', () => {
    const driver = new HubDriver();
    for (let i = 0; i < 70_000; i += 1) {
      driver.hub.open(`s${i}`, { room: ROOM, address: `address-${i}`, now: driver.now });
      driver.hub.close(`s${i}`, 1006, driver.now);
    }
    expect(driver.hub.metrics().addresses).toBe(65_536);
    driver.pass(1_000);
    expect(driver.hub.metrics().addresses).toBe(0);
  });
});

describe('limit options', () => {
  test('S10: the default burst scales with the room size', () => {
    expect(resolveLimits().messagesBurst).toBe(512);
    expect(resolveLimits({ maxRoomPeers: 10 }).messagesBurst).toBe(80);
    expect(resolveLimits({ maxRoomPeers: 10, messagesBurst: 7 }).messagesBurst).toBe(7);
  });

  test('S10: rejects invalid limits by name', () => {
    expect(() => resolveLimits({ maxSockets: 0 })).toThrow(
      new RangeError('limits.maxSockets must be a positive integer, got 0'),
    );
    expect(() => resolveLimits({ maxRooms: Number.NaN })).toThrow(RangeError);
    expect(() => resolveLimits({ maxRooms: '5' } as object)).toThrow(
      new TypeError('limits.maxRooms must be a number, got "5"'),
    );
    expect(() => resolveLimits({ idleTimeoutMs: 25_000 })).toThrow(/limits\.idleTimeoutMs/);
    expect(() => resolveLimits({ socketMax: 5 } as object)).toThrow(
      'unknown option "limits.socketMax"',
    );
    expect(Object.isFrozen(DEFAULT_LIMITS)).toBe(true);
  });
});
