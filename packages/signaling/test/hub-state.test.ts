import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { acts, CROWD_LIMITS, Crowd, rooms } from './crowd.ts';
import { EvictedDriver, HubDriver } from './hub-driver.ts';

test('S15: evicting the hub after every step does not change its output', async () => {
  const traceOf = (
    driver: HubDriver,
    names: readonly string[],
    steps: Parameters<Crowd['play']>[0],
  ) => {
    new Crowd(names, driver).play(steps);
    return { received: driver.received, closed: driver.closed };
  };
  await fc.assert(
    fc.property(rooms, acts, (names, steps) => {
      const evicted = traceOf(new EvictedDriver(CROWD_LIMITS), names, steps);
      expect(evicted).toEqual(traceOf(new HubDriver(CROWD_LIMITS), names, steps));
    }),
    { numRuns: 300 },
  );
});

test('S15: away members expire in the order they disconnected', () => {
  const driver = new EvictedDriver();
  driver.enter('a');
  const peers = ['b', 'c', 'd'].map((socket) => driver.enter(socket).peer);
  driver.clear();
  for (const socket of ['d', 'b', 'c']) driver.drop(socket);
  driver.pass(30_000);
  const left = driver.of('a').filter(({ type }) => type === 'left');
  expect(left.map(({ peer }) => peers.indexOf(String(peer)))).toEqual([2, 0, 1]);
});

test('S15: signals and pings cause no writes', () => {
  const driver = new EvictedDriver();
  driver.enter('a');
  const b = driver.enter('b');
  const { writes } = driver;
  for (let i = 0; i < 100; i += 1) {
    driver.send('a', { type: 'signal', to: b.peer, data: `${i}` });
    for (const socket of ['a', 'b']) driver.ping(socket);
    driver.pass(1_000);
  }
  expect(driver.of('b').filter(({ type }) => type === 'signal')).toHaveLength(100);
  expect(driver.writes).toBe(writes);
});

test('S15: a member that disconnected during eviction is away and can resume', () => {
  const driver = new HubDriver();
  driver.enter('a');
  const b = driver.enter('b');
  const next = new HubDriver();
  next.hub.restore(driver.hub.state(), { open: new Set(['a']), now: next.now });
  expect(next.hub.metrics()).toMatchObject({ sockets: 1, members: 2, away: 1 });
  expect(next.enter('b2', { resume: b.resume }).peer).toBe(b.peer);
  expect(next.types('a')).toEqual(['back']);
});

test('S15: unknown sockets and those awaiting a verdict must reconnect after a restore', () => {
  const driver = new HubDriver();
  driver.verdict = undefined;
  driver.open('a');
  driver.send('a', { type: 'hello', token: 'secret' });
  expect(JSON.stringify(driver.hub.state())).not.toContain('secret');
  const next = new HubDriver();
  const open = new Set(['a', 'outsider']);
  const effects = next.hub.restore(driver.hub.state(), { open, now: next.now });
  expect(effects.map((effect) => [effect.socket, effect.type === 'close' && effect.code])).toEqual([
    ['outsider', 1012],
    ['a', 1012],
  ]);
  expect(next.hub.metrics()).toMatchObject({ sockets: 0, pending: 0 });
});

test('S15: sweepAt() returns when the next sweep is due', () => {
  const driver = new HubDriver();
  const dueInMs = () => (driver.hub.sweepAt(driver.now) ?? Number.NaN) - driver.now;
  expect(dueInMs()).toBeNaN();
  driver.open('a');
  expect(dueInMs()).toBe(5_000);
  driver.send('a', { type: 'hello' });
  // The socket is pinged at 37.5 s and closed at 60 s.
  expect(dueInMs()).toBe(22_500);
  driver.drop('a');
  expect(dueInMs()).toBe(30_000);
  driver.pass(30_000);
  expect(dueInMs()).toBeNaN();
  // A rejected address is tracked for 15 minutes.
  driver.verdict = { isAllowed: false };
  driver.open('b');
  driver.send('b', { type: 'hello' });
  expect(dueInMs()).toBe(100);
  driver.pass(1_000);
  expect(dueInMs()).toBe(15 * 60_000 - 1_000);
  driver.pass(15 * 60_000 - 1_000);
  expect(dueInMs()).toBeNaN();
});
