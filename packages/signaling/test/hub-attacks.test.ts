import { describe, expect, test } from 'vitest';
import { HubDriver } from './hub-driver.ts';

/** Joins `count` members from the given addresses. */
function crowd(driver: HubDriver, count: number, address: (index: number) => string): void {
  for (let i = 0; i < count; i += 1) driver.enter(`crowd ${i}`, { address: address(i) });
}

describe('a full room', () => {
  test('S27: an address that filled the room yields to others, newest member first', () => {
    const driver = new HubDriver();
    crowd(driver, 64, () => 'greedy');
    driver.enter('honest', { address: 'home' });
    expect([...driver.closed]).toEqual([['crowd 63', 4503]]);
    expect(driver.last('crowd 63')).toMatchObject({ type: 'error', code: 'room_full' });
    expect(driver.hub.metrics()).toMatchObject({ members: 64, sockets: 64 });
    driver.open('again', { address: 'greedy' });
    driver.send('again', { type: 'hello' });
    expect(driver.closed.get('again')).toBe(4503);
    expect(driver.closed.has('honest')).toBe(false);
  });

  test('S27: a briefly disconnected member keeps its slot', () => {
    const driver = new HubDriver({ maxRoomPeers: 4 });
    const blinking = driver.enter('blinking', { address: 'home' });
    crowd(driver, 3, (index) => `other ${index}`);
    driver.drop('blinking');
    for (const address of ['other 1', 'outsider']) {
      driver.open(address, { address });
      driver.send(address, { type: 'hello' });
      expect(driver.closed.get(address)).toBe(4503);
    }
    const back = driver.enter('back', { address: 'elsewhere', resume: blinking.resume });
    expect(back.peer).toBe(blinking.peer);
  });

  test('S27: two addresses competing for a slot do not keep evicting each other', () => {
    const driver = new HubDriver({ maxRoomPeers: 3 });
    crowd(driver, 2, () => 'one');
    driver.enter('other', { address: 'other' });
    driver.open('more', { address: 'other' });
    driver.send('more', { type: 'hello' });
    expect([...driver.closed]).toEqual([['more', 4503]]);
  });

  test('S27: fairness is per user when authorize identifies users', () => {
    const driver = new HubDriver({ maxRoomPeers: 3 });
    const enter = (socket: string, user: string): void => {
      driver.verdict = { isAllowed: true, user };
      driver.enter(socket, { address: 'office' });
    };
    for (const socket of ['a1', 'a2', 'a3']) enter(socket, 'alice');
    enter('b', 'bob');
    expect([...driver.closed]).toEqual([['a3', 4503]]);
  });
});

describe('pending sockets', () => {
  test('S27: silent sockets from many addresses are evicted oldest first', () => {
    const driver = new HubDriver({ maxPendingHello: 100 });
    for (let i = 0; i < 100; i += 1) driver.open(`silent ${i}`, { address: `bot ${i % 10}` });
    driver.enter('honest', { address: 'home' });
    expect([...driver.closed]).toEqual([['silent 0', 1013]]);
  });

  test('S27: evicts sockets awaiting rejection, but not those awaiting authorization', () => {
    const driver = new HubDriver({ maxPendingHello: 2 });
    driver.verdict = undefined;
    driver.open('patient', { address: 'there' });
    driver.send('patient', { type: 'hello' });
    driver.verdict = { isAllowed: false };
    driver.open('refused', { address: 'bot' });
    driver.send('refused', { type: 'hello' });
    driver.verdict = undefined;
    driver.open('honest', { address: 'home' });
    expect([...driver.closed]).toEqual([['refused', 1013]]);
    driver.send('honest', { type: 'hello' });
    driver.open('late', { address: 'elsewhere' });
    expect(driver.closed.get('late')).toBe(1013);
  });
});

describe('meta', () => {
  test('S10: rejects meta that JSON escaping inflates, but accepts a long name', () => {
    const driver = new HubDriver();
    driver.open('a');
    driver.send('a', { type: 'hello', meta: '\0'.repeat(257) });
    expect(driver.last('a')).toEqual({ type: 'error', code: 'too_large' });
    const meta = JSON.stringify({ id: '"'.repeat(128), instance: 'i'.repeat(128) });
    driver.send('a', { type: 'hello', meta });
    expect(driver.last('a')).toMatchObject({ type: 'ready' });
  });

  test('S10: a full room with maximum meta stays below the slow reader limit', () => {
    const driver = new HubDriver();
    for (let i = 0; i < 63; i += 1) driver.enter(`s${i}`, { meta: '\0'.repeat(256) });
    const { resume } = driver.enter('newcomer', { address: 'home' });
    driver.enter('again', { address: 'home', resume });
    expect(JSON.stringify(driver.of('again')).length).toBeLessThan(driver.limits.maxBufferedBytes);
  });
});
