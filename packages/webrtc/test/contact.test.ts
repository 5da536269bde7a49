import { expect, test } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { PING, PONG } from '../src/heartbeat.ts';
import { answer, Connection, deliver, sent, startAs } from './scripted-peer.ts';
import { run } from './scripted-server.ts';

async function startLinked() {
  const started = await startAs('offerer');
  await answer();
  await Connection.last.receive(PONG);
  return started;
}

test('W10a: a waking offerer replaces a dead link within 1.5 s, although old frames arrive on it', async () => {
  await startLinked();
  for (const attempt of [1, 2, 3]) await deliver('call', { attempt });
  await Connection.last.receive(PING);
  await run(1_510);
  expect(sent('offer')).toHaveLength(2);
});

test('W10a: it does so without a call if its signaling connection was lost too', async () => {
  const { admit } = await startLinked();
  FakeSocket.last.end(1006);
  await run(1_000);
  admit();
  await run(1_010);
  expect(Connection.made).toHaveLength(2);
});

test("W10a: the peer's heartbeats keep a link whose ping waits behind a slow upload", async () => {
  await startLinked();
  await deliver('call', { attempt: 1 });
  for (let beat = 0; beat < 5; beat++) {
    await run(1_200);
    await Connection.last.receive(PING);
  }
  expect(Connection.made).toHaveLength(1);
});

test('W10a: a link that answers the ping is kept, even if its peer pauses later', async () => {
  await startLinked();
  await deliver('call', { attempt: 1 });
  await Connection.last.receive(PONG);
  await run(10_000);
  expect(Connection.made).toHaveLength(1);
});
