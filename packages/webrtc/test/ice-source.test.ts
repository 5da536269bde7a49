import { expect, test, vi } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { run, startScripted } from './scripted-server.ts';

const OWN = [{ urls: 'stun:own.example' }];
const turn = (username: string) => [{ urls: 'turn:turn.example', username, credential: 'hunter2' }];
const FAILED = { iceServers: [], hasIceFailed: true };
const renewals = () => FakeSocket.last.sent.filter((text) => text.includes('renew'));

test.each([
  ["the server's list", {}, { iceServers: OWN }, OWN],
  ['both lists', { iceServers: OWN }, { iceServers: turn('1') }, OWN],
  ['an empty option', { iceServers: [] }, { iceServers: OWN }, []],
  ['an empty list from the server', {}, { iceServers: [] }, []],
  ['127.0.0.1', { signaling: 'ws://127.0.0.1:8787/v1' }, {}, []],
  ['localhost', { signaling: 'ws://localhost/v1' }, {}, []],
  ['::1', { signaling: 'ws://[::1]/v1' }, {}, []],
  ['the relay policy', { iceTransportPolicy: 'relay' }, {}, []],
  ['a failed function', { iceServers: () => Promise.reject(new Error('503')) }, {}, []],
  ['a failed provider', {}, FAILED, []],
] as const)('W15: chooses ICE servers with %s', async (_, options, ready, expected) => {
  const { lists, addPeer } = await startScripted(options);
  FakeSocket.last.admit(ready);
  await addPeer();
  expect(lists).toEqual([expected]);
});

test.each([
  ['a public host', {}],
  ['a host that only looks local', { signaling: 'ws://127.0.0.1.example/v1' }],
])('W15, W15a: uses no ICE server, and says so, if %s names none', async (_, options) => {
  const { lists, faults, addPeer } = await startScripted(options);
  FakeSocket.last.admit();
  await addPeer();
  expect(lists).toEqual([[]]);
  expect(faults()).toEqual([expect.stringMatching(/^ice-servers-failed: .*--stun/)]);
});

test('W16: reports a failed provider once, keeps asking, and then redials immediately', async () => {
  const { lists, faults, addPeer } = await startScripted();
  FakeSocket.last.admit(FAILED);
  await run(500);
  expect(renewals()).toHaveLength(1);
  FakeSocket.last.receive({ type: 'renewed', ...FAILED });
  await run(10_000);
  expect(renewals()).toHaveLength(2);
  await addPeer();
  FakeSocket.last.receive({ type: 'renewed', iceServers: turn('1') });
  await run();
  expect(lists).toEqual([[], turn('1')]);
  expect(faults()).toEqual([expect.stringMatching(/^ice-servers-failed: The signaling server/)]);
});

test.each([
  ['fresh ones', { iceServers: turn('2') }, turn('2')],
  ['the old ones if that fails', FAILED, turn('1')],
])('W16: renews old credentials once for several peers, and uses %s', async (_, answer, used) => {
  const { lists, addPeer } = await startScripted({ token: () => 'token' });
  FakeSocket.last.admit({ iceServers: turn('1') });
  await addPeer('early');
  vi.setSystemTime(Date.now() + 3_600_000);
  for (const id of ['ada', 'bob']) await addPeer(id);
  expect(renewals()).toEqual(['{"type":"renew","token":"token"}']);
  FakeSocket.last.receive({ type: 'renewed', ...answer });
  await run();
  expect(lists).toEqual([turn('1'), used, used]);
});

test('W16: connects without a slow iceServers(), and uses its answer when that comes', async () => {
  const iceServers = () => new Promise<typeof OWN>((resolve) => setTimeout(resolve, 3_000, OWN));
  const { lists, faults, addPeer } = await startScripted({ iceServers });
  FakeSocket.last.admit();
  await addPeer();
  await run(2_000);
  expect(lists).toEqual([[]]);
  expect(faults()).toEqual([expect.stringContaining('iceServers() failed: Error: timed out')]);
  await run(1_000);
  expect(lists).toEqual([[], OWN]);
});

test('W16: redials when a slow renewal replaces the credentials of an attempt', async () => {
  const { lists, addPeer } = await startScripted();
  FakeSocket.last.admit({ iceServers: turn('1') });
  vi.setSystemTime(Date.now() + 3_600_000);
  await addPeer();
  await run(2_200);
  FakeSocket.last.receive({ type: 'renewed', iceServers: turn('2') });
  await run();
  expect(lists).toEqual([turn('1'), turn('2')]);
});

test("W16: keeps the credentials in a provider's URL out of the fault", async () => {
  const iceServers = () =>
    Promise.reject(new Error('GET https://ada:pw@t.example/?apiKey=hunter2 503'));
  const { faults, addPeer } = await startScripted({ iceServers });
  FakeSocket.last.admit();
  await addPeer();
  expect(faults()).toEqual([expect.stringMatching(/GET https:\/\/t.example\/ 503$/)]);
});

test('W16: stops retrying once closed', async () => {
  const iceServers = vi.fn(() => new Promise<never>(() => undefined));
  const { transport, addPeer } = await startScripted({ iceServers });
  FakeSocket.last.admit();
  await addPeer();
  await run(3_000);
  await transport.close();
  await run(60_000);
  expect(iceServers).toHaveBeenCalledTimes(2);
});
