import { describe, expect, test } from 'vitest';
import { HubDriver } from './hub-driver.ts';

/** Opens a socket for a user from a unique address. */
function enterAs(driver: HubDriver, socket: string, user: string, resume = ''): string {
  driver.verdict = { isAllowed: true, user };
  driver.open(socket, { address: `network of ${socket}` });
  driver.send(socket, { type: 'hello', ...(resume && { resume }) });
  return String(driver.of(socket).find(({ type }) => type === 'ready')?.['resume']);
}

describe('per-user limits', () => {
  test('S28: the socket limit applies to a user across addresses', () => {
    const driver = new HubDriver({ maxSocketsPerIp: 3 });
    for (const socket of ['a', 'b', 'c']) enterAs(driver, socket, 'alice');
    enterAs(driver, 'd', 'alice');
    enterAs(driver, 'e', 'bob');
    expect([...driver.closed]).toEqual([['d', 4429]]);
    driver.drop('a');
    enterAs(driver, 'f', 'alice');
    expect(driver.closed.has('f')).toBe(false);
  });

  test('S28: the join rate limit applies to a user across addresses', () => {
    const driver = new HubDriver({ joinsPerIpPerMin: 5 });
    for (let i = 0; i < 6; i += 1) {
      enterAs(driver, `s${i}`, 'alice');
      driver.send(`s${i}`, { type: 'bye' });
    }
    expect([...driver.closed.values()]).toEqual([1000, 1000, 1000, 1000, 1000, 4429]);
  });
});

describe('an expired permission', () => {
  test('S28: closes the socket with a retryable code and keeps the membership', () => {
    const driver = new HubDriver();
    driver.enter('watcher');
    driver.verdict = { isAllowed: true, validMs: 3_000 };
    const { peer, resume } = driver.enter('guest');
    expect(driver.hub.sweepAt(driver.now)).toBe(driver.now + 3_000);
    driver.pass(2_000);
    expect(driver.closed.has('guest')).toBe(false);
    driver.pass(1_000);
    expect(driver.closed.get('guest')).toBe(4408);
    expect(driver.last('watcher')).toMatchObject({ type: 'away', peer });
    expect(driver.enter('again', { resume }).peer).toBe(peer);
  });
});

test('S12a: a member is denied immediately, and a client with a made-up resume token is not', () => {
  const driver = new HubDriver();
  const { resume } = driver.enter('first');
  driver.drop('first');
  driver.verdict = { isAllowed: false };
  for (const [socket, token] of Object.entries({ stranger: 'guess', member: resume })) {
    driver.open(socket);
    driver.send(socket, { type: 'hello', resume: token });
  }
  expect([driver.closed.get('stranger'), driver.closed.get('member')]).toEqual([undefined, 4401]);
});

test('S32: a renewal for which authorize throws keeps the session', () => {
  const driver = new HubDriver();
  driver.enter('ada');
  driver.verdict = { isAllowed: false, isRetryable: true };
  driver.send('ada', { type: 'renew' });
  expect(driver.last('ada')).toEqual({ type: 'renewed', hasIceFailed: true });
  expect(driver.closed.size).toBe(0);
});

describe('removed members', () => {
  test('S28: are closed with 4401, announced as left, and cannot resume', () => {
    const driver = new HubDriver();
    driver.enter('watcher');
    const resume = enterAs(driver, 'here', 'mallory');
    enterAs(driver, 'away', 'mallory');
    driver.drop('away');
    enterAs(driver, 'friend', 'alice');
    driver.clear();
    driver.remove({ user: 'mallory' });
    expect([...driver.closed]).toEqual([['here', 4401]]);
    expect(driver.last('here')).toEqual({ type: 'error', code: 'unauthorized' });
    expect(driver.types('watcher')).toEqual(['left', 'left']);
    expect(driver.hub.metrics()).toMatchObject({ sockets: 2, members: 2, away: 0 });
    enterAs(driver, 'again', 'mallory', resume);
    expect(driver.types('watcher')).toEqual(['left', 'left', 'joined']);
  });

  test('S28: are exactly those that match every given property', () => {
    const driver = new HubDriver();
    const { peer } = driver.enter('a', { room: 'one' });
    driver.enter('b', { room: 'one' });
    driver.enter('c', { room: 'two' });
    driver.remove({ room: 'two', peer });
    driver.remove({ user: 'here' });
    expect(driver.closed.size).toBe(0);
    driver.remove({ peer });
    expect([...driver.closed.keys()]).toEqual(['a']);
    driver.remove({ room: 'two' });
    expect([...driver.closed.keys()]).toEqual(['a', 'c']);
  });

  test('S28: must reauthorize if their verdict predates the removal', () => {
    const driver = new HubDriver();
    driver.verdict = undefined;
    for (const socket of ['alice', 'mallory']) {
      driver.open(socket);
      driver.send(socket, { type: 'hello' });
    }
    driver.remove({ user: 'mallory' });
    const answerTo = (user: string) =>
      driver.hub.authorized(user, { isAllowed: true, user }, driver.now);
    expect(answerTo('mallory')).toMatchObject([{ type: 'close', code: 4408 }]);
    expect(answerTo('alice')).toMatchObject([{ type: 'send' }]);
    expect(driver.hub.metrics().members).toBe(1);
  });
});
