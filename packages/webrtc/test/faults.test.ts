import { expect, test, vi } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { diagnose } from '../src/diagnosis.ts';
import { run, startScripted } from './scripted-server.ts';

/** Closes the socket, and waits for the next one. */
async function drop(code: number, reason?: string): Promise<void> {
  const socket = FakeSocket.last;
  socket.end(code, reason);
  for (let tick = 0; tick < 600 && FakeSocket.last === socket; tick += 1) await run(100);
}

test('W5g: a server that is not running is named as soon as the first attempt fails', async () => {
  const { faults } = await startScripted({ signaling: 'ws://127.0.0.1:8787/v1' });
  FakeSocket.last.end(1006);
  await run(0);
  expect(faults()).toEqual([
    'signaling-unreachable: Cannot reach ws://127.0.0.1:8787/v1; retrying.',
  ]);
});

test('W5g: an unlock and a token renewal are silent, but an outage is reported', async () => {
  const { faults } = await startScripted({ signaling: 'wss://ada:pw@signal.example/v1?key=pw' });
  FakeSocket.last.admit({ iceServers: [] });
  await drop(4408, 'permission expired');
  FakeSocket.last.admit({ iceServers: [] });
  for (const code of [1006, 1006, 1006]) await drop(code);
  expect(faults()).toEqual([]);
  await drop(1006);
  expect(faults()).toEqual([
    'signaling-unreachable: Cannot reach wss://signal.example/v1; retrying.',
  ]);
});

test.each([
  [4429, 'too many sockets of this address'],
  [1013, 'authorization timed out'],
  [4503, 'room full'],
  [4401, 'unauthorized'],
])('W5h: a refusal with %i says "%s", and not that the server is down', async (code, reason) => {
  const { faults } = await startScripted();
  await drop(code, reason);
  await drop(code, reason);
  const denial = code === 4401 ? [expect.stringMatching(/^access-denied/)] : [];
  expect(faults()).toEqual([expect.stringMatching(`^signaling-refused: .*${reason}`), ...denial]);
  expect(FakeSocket.made).toHaveLength(3);
});

test.each([
  ['signaling-refused', 1],
  ['access-denied', 2],
])('W5h: a transport that is closed in a listener for %s stays closed', async (fault, attempts) => {
  const { transport, recorder } = await startScripted();
  const onFault = vi.spyOn(recorder, 'fault').mockImplementation((code) => {
    if (code === fault) void transport.close();
  });

  for (let count = 0; count < attempts; count += 1) await drop(4401, 'unauthorized');
  expect(FakeSocket.made).toHaveLength(attempts);
  expect(onFault).toHaveBeenCalledTimes(attempts);
});

test('W12: a peer that does not answer is reported after 5 s', async () => {
  const { faults, addPeer } = await startScripted();
  FakeSocket.last.admit({ iceServers: [] });
  await addPeer('ada');
  await run(4_900);
  expect(faults()).toEqual([]);
  await run(100);
  expect(faults()).toEqual([expect.stringMatching(/^peer-unreachable: .* ada .*did not answer/)]);
});

test.each([
  [[], ['host'], false, 'no STUN or TURN server is configured'],
  [['stun:s'], ['host'], false, 'the STUN server did not answer'],
  [[], ['host'], false, 'allow multicast'],
  [['stun:s'], ['host', 'srflx'], false, 'no direct route'],
  [['turn:t'], ['host', 'srflx'], true, 'rejected the credentials'],
  [['turn:t'], ['host'], false, 'provided no relay'],
  [['turn:t'], ['host', 'relay'], false, 'relays nothing'],
])('W12: explains %j with the candidates %j', (list, types, isTurnRejected, expected) => {
  const servers = list.map((urls) => ({ urls }));
  expect(diagnose({ servers, candidateTypes: new Set(types), isTurnRejected })).toContain(expected);
});

test('W5h: a token() that hangs is named, and does not hide a later refusal', async () => {
  let calls = 0;
  const token = () => (calls++ === 0 ? new Promise<string>(() => undefined) : 'stale');
  const { faults } = await startScripted({ token });
  await run(12_000);
  await drop(4401, 'unauthorized');
  expect(faults()).toEqual([
    expect.stringContaining('token() timed out'),
    expect.stringContaining('unauthorized'),
  ]);
});

test('S28a: permissions that expire quickly do not run up the backoff', async () => {
  await startScripted();
  const startMs = Date.now();
  for (let count = 0; count < 10; count += 1) {
    FakeSocket.last.admit({ iceServers: [] });
    await run(2_000);
    await drop(4408, 'permission expired');
  }
  expect(Date.now() - startMs).toBeLessThanOrEqual(10 * 3_000);
});
