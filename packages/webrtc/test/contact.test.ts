import { expect, onTestFinished, test, vi } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { PING, PONG } from '../src/heartbeat.ts';
import { Links } from '../src/links.ts';
import { answer, Connection, deliver, sent, startAs } from './scripted-peer.ts';
import { run, startScripted } from './scripted-server.ts';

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

test('W5i: calls that cross an offer repeat it once, and cost no connection', async () => {
  await startAs('offerer');
  await run(2_000);
  for (const attempt of [1, 2, 3]) await deliver('call', { attempt, seen: 0 });
  const [offer, ...repeated] = sent('offer');
  expect(repeated).toEqual([offer]);
  expect(Connection.made).toHaveLength(1);
});

test('W5i: a call from a peer that has given up on the offer gets a new one', async () => {
  await startAs('offerer');
  await deliver('call', { attempt: 1, seen: sent('offer')[0]?.attempt });
  expect(Connection.made.map(({ isClosed }) => isClosed)).toEqual([true, false]);
});

test('W5i: an answerer ignores a repeated offer, and its calls name the last one', async () => {
  await startAs('answerer');
  await run(2_300);
  for (const attempt of [7, 7]) await deliver('offer', { attempt });
  await run(14_000);
  expect(sent('call')).toMatchObject([{ seen: 0 }, { seen: 7 }]);
  expect(Connection.made).toHaveLength(1);
});

test('W4c: a link that ICE has lost is closed, but only after Chromium would report `failed`', async () => {
  const { linkCount } = await startLinked();
  const connection = Connection.last;
  connection.setIceState('disconnected');

  // Chromium takes 10 s, and leaks a connection that is closed while its report is queued.
  await run(11_900);
  expect(connection.isClosed).toBe(false);
  await run(200);
  expect(connection.isClosed).toBe(true);
  expect(linkCount()).toBe(0);
});

test('W5b: a slow attempt continues while it makes progress', async () => {
  await startAs('offerer');
  const connection = Connection.last;
  await run(9_000);
  await answer();
  await run(9_000);
  connection.setIceState('connected');
  await run(9_000);
  expect(connection.isClosed).toBe(false);
  // Neither a flapping path nor a repeated answer counts.
  for (const state of ['disconnected', 'connected']) connection.setIceState(state);
  await answer();
  await run(1_100);
  expect(connection.isClosed).toBe(true);
});

test('W5b: a peer that sleeps for a minute is sent two offers', async () => {
  await startAs('offerer');
  await run(60_000);
  expect(sent('offer')).toHaveLength(2);
});

test('W5: the late answer of a peer that has woken skips the backoff', async () => {
  await startAs('offerer');
  await run(30_010);
  await answer();
  expect(sent('offer')).toHaveLength(2);
});

test.each([
  ['offerer', 60, true, 'offer'],
  ['answerer', 60, true, 'call'],
  ['offerer', 10, false, 'offer'],
] as const)(
  'W5j: an %s that finds no path backs off to %i s (other links: %s)',
  async (role, seconds, isLinked, kind) => {
    const spy = vi.spyOn(Links.prototype, 'hasRelay', 'get').mockReturnValue(isLinked);
    onTestFinished(() => spy.mockRestore());
    await startAs(role);
    let gapMs = 0;
    for (let attempt = 1; attempt <= 10; attempt++) {
      await (role === 'offerer' ? answer() : deliver('offer', { attempt }));
      const { length } = sent(kind);
      for (gapMs = 0; sent(kind).length === length && gapMs < 100_000; gapMs += 1_000)
        await run(1_000);
    }
    expect(gapMs).toBeGreaterThanOrEqual(1_000 * (seconds + 10));
    expect(gapMs).toBeLessThan(1_000 * (seconds + 15));
  },
);

test.each([
  ['replaces a dead signaling socket after a lock', 600_000, 2],
  ['leaves a slow one alone after a glance at another tab', 2_000, 1],
])('W17a: a page %s', async (_, hiddenMs, socketCount) => {
  const document = new EventTarget();
  vi.stubGlobal('document', document);
  onTestFinished(() => void vi.unstubAllGlobals());
  const become = (visibilityState: string) =>
    Object.assign(document, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
  await startScripted();
  FakeSocket.last.admit({ iceServers: [] });
  become('hidden');
  vi.setSystemTime(Date.now() + hiddenMs);
  become('visible');
  await run(1_010);
  expect(FakeSocket.made).toHaveLength(socketCount);
});

test('S30: discovery waits only once, although the server keeps announcing a warm-up', async () => {
  const { pending } = await startScripted();
  FakeSocket.last.admit({ iceServers: [], warmupMs: 2_500 });
  FakeSocket.last.end(1006);
  await run(2_000);
  FakeSocket.last.admit({ iceServers: [], warmupMs: 2_500 });
  await run(490);
  expect(pending()).toEqual([]);
  await run(20);
  expect(pending()).toEqual([0]);
});

test('W12: the network is not blamed for an attempt that a busy peer has only just answered', async () => {
  const { faults } = await startAs('offerer');
  await run(4_900);
  await answer();
  await run(2_900);
  expect(faults()).toEqual([]);
  await run(200);
  expect(faults()).toEqual([expect.stringContaining('STUN server did not answer')]);
});

test('W10b: a slow signaling socket is kept until the last link has stalled too', async () => {
  const { addPeer } = await startLinked();
  await addPeer('other');
  FakeSocket.last.send = () => undefined;
  for (let second = 0; second < 6; second++) {
    await Connection.last.receive(PONG);
    await run(1_000);
  }
  expect(FakeSocket.made).toHaveLength(1);
  await run(3_510);
  expect(FakeSocket.made).toHaveLength(2);
});

test('W10c: a link that was slow to open is not replaced while that congestion may last', async () => {
  await startAs('answerer');
  await deliver('offer', { attempt: 1 });
  await run(5_000);
  const connection = Connection.last;
  connection.ondatachannel?.({ channel: connection.createDataChannel() });
  await connection.receive(PONG);
  await run(19_000);
  expect(sent('call')).toHaveLength(0);
  await run(13_000);
  expect(sent('call')).not.toHaveLength(0);
});
