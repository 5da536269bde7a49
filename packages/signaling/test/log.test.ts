import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { HubDriver, ROOM } from './hub-driver.ts';

test('S29: logs joins, disconnects and rejections with their reasons', () => {
  const driver = new HubDriver({ maxSocketsPerIp: 2 });
  driver.verdict = { isAllowed: true, user: 'alice' };
  const { peer } = driver.enter('a');
  driver.open('silent');
  driver.open('more');
  driver.pass(5_000);
  driver.drop('a');
  expect(driver.log.map((event) => ({ ...event }))).toEqual([
    { type: 'joined', peer, user: 'alice' },
    { type: 'refused', code: 4429, reason: 'too many sockets of this address' },
    { type: 'refused', code: 4408, reason: 'no hello' },
    { type: 'closed', code: 1006, peer, user: 'alice' },
  ]);
});

test('S29: an event exposes its address and room only through getters', () => {
  const driver = new HubDriver();
  driver.enter('a', { address: '192.0.2.7', meta: 'secret', token: 'secret' });
  const [event] = driver.log;
  for (const text of [JSON.stringify(event), inspect(event, { depth: 9, showHidden: true })])
    for (const word of ['192.0.2.7', ROOM, 'secret']) expect(text).not.toContain(word);
  expect([event?.address, event?.roomId]).toEqual(['192.0.2.7', ROOM]);
});

test('S29c: a denial is logged once, even if the client leaves before the delayed response', () => {
  const driver = new HubDriver();
  driver.verdict = { isAllowed: false, detail: 'why' };
  for (const socket of ['waits', 'leaves']) {
    driver.open(socket);
    driver.send(socket, { type: 'hello' });
  }
  driver.drop('leaves');
  driver.pass(60_000);
  const refusal = { type: 'refused', code: 4401, reason: 'unauthorized', detail: 'why' };
  expect(driver.log.map((event) => ({ ...event }))).toEqual([refusal, refusal]);
});
