import { expect, test } from 'vitest';
import { roomIdOf } from '../src/index.ts';
import type { SignalingServer } from '../src/node/server.ts';
import { until } from './once.ts';
import { parsePrometheus } from './prometheus.ts';
import { rawExchange, upgradeOf } from './raw-socket.ts';
import { starting } from './start.ts';

const ROOM = roomIdOf('metrics tests');
const { start } = starting(ROOM);

/** Returns the nonzero metrics, without their common prefix. */
const countsOf = (server: SignalingServer): Record<string, number> =>
  Object.fromEntries(
    [...parsePrometheus(server.metricsText())]
      .filter(([, value]) => value > 0)
      .map(([name, value]) => [name.replace('doyen_signaling_', ''), value]),
  );

test('S26: every series starts at 0', async () => {
  const { server } = await start();
  const samples = parsePrometheus(server.metricsText());
  expect([...samples.values()].every((value) => value === 0)).toBe(true);
  for (const name of ['sockets', 'joins_total', 'errors_total{code="no_such_peer"}'])
    expect(samples.get(`doyen_signaling_${name}`)).toBe(0);
  for (const code of [1002, 1007, 1009, 1013, 4429])
    expect(samples.get(`doyen_signaling_closes_total{code="${code}"}`)).toBe(0);
});

test('S26: joins, signals, bytes and errors are counted', async () => {
  const { server, open } = await start();
  const [a, b] = [open(), open()];
  const { peer } = await a.enter();
  await b.enter();
  b.send({ type: 'signal', to: peer, data: '"ready"' });
  await a.waitFor('signal');
  b.send({ type: 'signal', to: 'nobody', data: '' });
  await b.waitFor('error');
  const hello = '{"type":"hello"}'.length;
  const signals = `{"type":"signal","to":"${peer}","data":"\\"ready\\""}`.length;
  const toNobody = '{"type":"signal","to":"nobody","data":""}'.length;
  expect(countsOf(server)).toEqual({
    sockets: 2,
    rooms: 1,
    members: 2,
    addresses: 1,
    joins_total: 2,
    signals_total: 1,
    received_bytes_total: 2 * hello + signals + toNobody,
    'errors_total{code="no_such_peer"}': 1,
  });
});

test('S26: counts closes by code, including those that never reach the hub', async () => {
  const { server, open } = await start({ origins: ['https://app.example'] });
  const outsider = open({ origin: 'https://other.example' });
  expect(await outsider.closed).toBe(1008);
  const large = open();
  await large.enter();
  large.send('x'.repeat(16 * 1024 + 1));
  expect(await large.closed).toBe(1009);
  const binary = open();
  await binary.enter();
  binary.socket.send(Buffer.from([1]));
  expect(await binary.closed).toBe(1003);
  expect(countsOf(server)).toMatchObject({
    'closes_total{code="1003"}': 1,
    'closes_total{code="1008"}': 1,
    'closes_total{code="1009"}': 1,
  });
});

test('S29: counts rejections by reason, before and after the upgrade', async () => {
  const { server, port, open } = await start({
    limits: { maxSocketsPerIp: 1, helloTimeoutMs: 100 },
  });
  await open().enter();
  expect(await open().closed).toBe(4429);
  expect(await rawExchange(port, upgradeOf('/v1/rooms/none'))).toContain('404');
  expect(await rawExchange(port, 'GET /v1/rooms')).toContain('408');
  expect(countsOf(server)).toMatchObject({
    'refusals_total{reason="too many sockets of this address"}': 1,
    'refusals_total{reason="late request"}': 1,
    'refusals_total{reason="no such room"}': 1,
  });
  for (const _ of [1, 2]) open();
  const cut = 'refusals_total{reason="too many connections"}';
  await until(() => countsOf(server)[cut] === 1);
});

test('S26: counts a rejected client immediately, even if it disconnects early', async () => {
  const { server, open } = await start({
    authorize: ({ token }) => token === 'right',
    limits: { authDelayMs: 25_000 },
  });
  const refused = open();
  await refused.waitFor('welcome');
  refused.send({ type: 'hello', token: 'wrong' });
  await until(() => countsOf(server)['refusals_total{reason="unauthorized"}'] === 1);
  expect(countsOf(server)).not.toHaveProperty('joins_total');
});

test('S26: counts a rejected client once if it waits for the response', async () => {
  const { server, open } = await start({ authorize: () => false, limits: { authDelayMs: 1 } });
  const refused = open();
  await refused.waitFor('welcome');
  refused.send({ type: 'hello', token: 'wrong' });
  expect(await refused.closed).toBe(4401);
  expect(countsOf(server)['refusals_total{reason="unauthorized"}']).toBe(1);
});

test('S26: metrics contain no addresses, room ids or peer ids', async () => {
  const { server, open } = await start();
  const raw = open();
  const { peer } = await raw.enter({ meta: 'secret' });
  const text = server.metricsText();
  for (const word of [ROOM, String(peer), 'secret', '127.0.0.1']) expect(text).not.toContain(word);
});
