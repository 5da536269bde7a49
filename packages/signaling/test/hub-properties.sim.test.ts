import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SCHEDULES } from '../../../test-support/fault-schedules/schedule-count.ts';
import { acts, Crowd, rooms } from './crowd.ts';
import { HubDriver, type Received } from './hub-driver.ts';

test('S1: presence and signals never cross rooms, for any room names', async () => {
  await fc.assert(
    fc.property(rooms, acts, (names, steps) => {
      const crowd = new Crowd(names);
      crowd.play(steps);
      for (const [socket, received] of crowd.driver.received) {
        for (const peer of received.flatMap(peersNamed))
          expect(crowd.roomOfPeer.get(peer)).toBe(crowd.roomOfSocket.get(socket));
      }
    }),
    { numRuns: 200 },
  );
});

test('S2, S3: signals arrive in order, exactly once, with the right sender', async () => {
  await fc.assert(
    fc.property(rooms, acts, (names, steps) => {
      const crowd = new Crowd(names);
      crowd.play(steps);
      for (const received of crowd.driver.received.values()) {
        const signals = received.filter(({ type }) => type === 'signal');
        const numbers = signals.map(({ data }) => Number(data));
        expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
        for (const { from, data } of signals)
          expect(crowd.signals[Number(data)]).toMatchObject({ from, data });
      }
    }),
    { numRuns: 200 },
  );
});

test('S4, S21: presence updates have no gaps or duplicates, and converge', async () => {
  await fc.assert(
    fc.property(rooms, acts, (names, steps) => {
      const crowd = new Crowd(names);
      crowd.play(steps);
      for (const [socket, received] of crowd.driver.received) {
        const view = replay(received);
        if (crowd.driver.closed.has(socket)) continue;
        const person = crowd.people.find((someone) => someone.socket === socket);
        if (person === undefined) continue;
        const here = crowd.people.filter(
          (other) => other !== person && other.room === person.room && other.socket !== undefined,
        );
        const present = [...view].filter(([, isAway]) => !isAway).map(([peer]) => peer);
        expect(present.sort()).toEqual(here.map(({ peer }) => peer).sort());
      }
    }),
    { numRuns: 300 },
  );
});

test('S9: no state remains after everyone leaves', async () => {
  await fc.assert(
    fc.property(rooms, acts, (names, steps) => {
      const crowd = new Crowd(names);
      crowd.play(steps);
      for (const { socket } of crowd.people) if (socket !== undefined) crowd.driver.drop(socket);
      crowd.driver.pass(60_000);
      expectNothing(crowd.driver);
    }),
    { numRuns: 50 },
  );
});

test('S9: tens of thousands of joins leak no state', { timeout: 60_000 }, () => {
  const driver = new HubDriver({ joinsPerIpPerMin: 1_000_000 });
  for (let i = 0; i < 12_500 * SCHEDULES; i += 1) {
    const room = `room-${i % 100}`;
    driver.enter('s', { room });
    if (i % 3 === 0) driver.send('s', { type: 'bye' });
    else driver.drop('s');
    driver.clear();
    driver.closed.clear();
    if (i % 1_000 === 0) driver.pass(31_000);
  }
  driver.pass(91_000);
  expectNothing(driver);
});

const json = fc.json({ maxDepth: 5 });
const almostMessage = fc.record(
  {
    type: fc.constantFrom('hello', 'signal', 'bye', 'ping', 'pong', 'welcome', '__proto__'),
    to: fc.oneof(fc.constantFrom('id-1', 'id-2', '__proto__', 'constructor'), fc.anything()),
    data: fc.oneof(fc.string(), fc.anything()),
    ref: fc.oneof(fc.string(), fc.anything()),
    token: fc.oneof(fc.string(), fc.anything()),
    resume: fc.oneof(fc.constantFrom('id-1', 'id-2'), fc.anything()),
    meta: fc.oneof(fc.string(), fc.anything()),
  },
  { requiredKeys: [] },
);
const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 300 }),
  json,
  almostMessage.map((message) => safeStringify(message)),
  fc.constantFrom('', 'null', '[]', '0', '{"type":null}', '{"__proto__":{"type":"bye"}}'),
);

test('S8: no input makes the hub throw or reaches an unintended recipient', async () => {
  await fc.assert(
    fc.property(fc.array(text, { maxLength: 30 }), fc.boolean(), (texts, isInside) => {
      const driver = new HubDriver();
      const bystander = driver.enter('bystander', { room: 'elsewhere' });
      driver.clear();
      if (isInside) driver.enter('hostile');
      else driver.open('hostile');
      for (const given of texts) driver.send('hostile', given);
      driver.pass(1_000);
      expect(driver.of('bystander')).toEqual([]);
      driver.send('bystander', { type: 'ping' });
      expect(driver.types('bystander')).toEqual(['pong']);
      const again = driver.enter('again', { room: 'elsewhere', resume: bystander.resume });
      expect(again.peer).toBe(bystander.peer);
    }),
    { numRuns: 1_000 },
  );
});

test('S8: treats deeply nested JSON as a bad message', () => {
  const driver = new HubDriver();
  driver.enter('a');
  driver.send('a', '['.repeat(16_000));
  driver.send('a', `${'{"a":'.repeat(2_000)}1${'}'.repeat(2_000)}`);
  expect(driver.types('a').slice(2)).toEqual(['error', 'error']);
});

test('S8: a million messages from one socket do not affect the others', { timeout: 60_000 }, () => {
  const driver = new HubDriver();
  driver.enter('a');
  const b = driver.enter('b');
  driver.clear();
  for (let i = 0; i < 1_000_000; i += 1)
    driver.send('a', `{"type":"signal","to":"${b.peer}","data":"x"}`);
  expect(driver.closed.get('a')).toBe(4429);
  expect(driver.of('b').length).toBeLessThanOrEqual(512);
  driver.send('b', { type: 'ping' });
  expect(driver.last('b')).toEqual({ type: 'pong' });
});

function expectNothing(driver: HubDriver): void {
  expect(driver.hub.metrics()).toEqual({
    sockets: 0,
    pending: 0,
    rooms: 0,
    members: 0,
    away: 0,
    addresses: 0,
  });
  expect(driver.hub.isEmpty).toBe(true);
}

function peersNamed({ peer, from, peers = [] }: Received): string[] {
  const listed = (peers as { peer: string }[]).map((info) => info.peer);
  return [peer, from, ...listed].filter((name) => typeof name === 'string');
}

/** Replays and checks one socket's messages. Returns whether each peer is away. */
function replay(received: readonly Received[]): Map<string, boolean> {
  const view = new Map<string, boolean>();
  let seq = 0;
  for (const { type, peer, peers, seq: given } of received) {
    if (type === 'ready' || type === 'peers') {
      view.clear();
      for (const info of peers as { peer: string; away?: true }[])
        view.set(info.peer, info.away === true);
      seq = given as number;
      continue;
    }
    if (!['joined', 'left', 'away', 'back'].includes(type)) continue;
    seq += 1;
    expect(given).toBe(seq);
    const name = String(peer);
    expect(view.has(name)).toBe(type !== 'joined');
    if (type === 'away' || type === 'back') expect(view.get(name)).toBe(type === 'back');
    if (type === 'left') view.delete(name);
    else view.set(name, type === 'away');
  }
  return view;
}

function safeStringify(value: unknown): string {
  try {
    return JSON.stringify(value) ?? '';
  } catch {
    // Cycles and BigInts cannot be serialized, but their string form works as junk too.
    return String(value);
  }
}
