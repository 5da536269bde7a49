import { type SiblingState, siblingsOf } from '@doyen/core/internal/network';
import { expect, onTestFinished, test } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { PONG } from '../src/heartbeat.ts';
import { answer, Connection, deliver, sent, startAs } from './scripted-peer.ts';
import { run } from './scripted-server.ts';

/** Plays `broadcastChannel()`. Returns a function that sets its state for the instance `peer`. */
function openChannel(state?: SiblingState) {
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const siblings = siblingsOf('self', end.signal);
  siblings.addSource((instance) => (instance === 'peer' ? state : undefined), end.signal);
  return (next?: SiblingState) => {
    state = next;
    siblings.changed();
  };
}

const dialCount = () => sent('offer').length + sent('call').length;

test.each(['offerer', 'answerer'] as const)(
  'W21: an %s neither dials, answers, awaits nor reports a sibling',
  async (role) => {
    openChannel('linked');
    const { faults, pending } = await startAs(role);
    await deliver(role === 'offerer' ? 'call' : 'offer', { attempt: 1 });
    await run(60_000);
    expect([Connection.made.length, dialCount(), faults()]).toEqual([0, 0, []]);
    expect(pending()).toEqual([0]);
  },
);

test('W21: an attempt ends when the channel links its peer', async () => {
  const setState = openChannel();
  const { faults, pending } = await startAs('offerer');
  setState('linked');
  await run(60_000);
  expect(Connection.made).toMatchObject([{ isClosed: true }]);
  expect(pending()).toEqual([1, 0]);
  expect(faults()).toEqual([]);
});

test('W21: an open link closes when the channel has linked its peer, and no sooner', async () => {
  const setState = openChannel();
  const { linkCount } = await startAs('offerer');
  await answer();
  await Connection.last.receive(PONG);
  setState('linking');
  expect(linkCount()).toBe(1);
  setState('linked');
  await run(60_000);
  expect(linkCount()).toBe(0);
  expect(Connection.made).toMatchObject([{ isClosed: true }]);
});

test("W21: another instance with a sibling's id is dialed", async () => {
  openChannel('linked');
  await startAs('offerer');
  const meta = JSON.stringify({ id: 'peer', instance: 'other', startedAt: Date.now() + 1 });
  FakeSocket.last.receive({ type: 'joined', peer: 'other', meta, seq: 1 });
  await run();
  expect(sent('offer')).toMatchObject([{ to: 'other' }]);
});

test("W21a: dialing waits for the channel's handshake, and starts if that times out", async () => {
  const setState = openChannel('linking');
  await startAs('offerer');
  await run(1_500);
  expect(dialCount()).toBe(0);
  setState(undefined);
  await run();
  expect(dialCount()).toBe(1);
});

test.each(['offerer', 'answerer'] as const)(
  'W21b: an %s dials a listed peer 2 s after the channel has lost it',
  async (role) => {
    const setState = openChannel('linked');
    const { faults } = await startAs(role);
    setState(undefined);
    await run(1_990);
    expect(dialCount()).toBe(0);
    await run(20);
    expect(dialCount()).toBe(1);
    await run(20_000);
    expect(faults()).toEqual([]);
  },
);

test('W21b: a channel that keeps losing a peer briefly costs no connection', async () => {
  const setState = openChannel('linked');
  await startAs('offerer');
  for (let turn = 0; turn < 20; turn++) {
    for (const state of [undefined, 'linking', 'linked'] as const) {
      setState(state);
      await run(500);
    }
  }
  expect(Connection.made).toEqual([]);
});

test('W21b: nor does a tab that closes', async () => {
  const setState = openChannel('linked');
  await startAs('offerer');
  setState(undefined);
  await run(500);
  FakeSocket.last.receive({ type: 'left', peer: 'peer', reason: 'bye', seq: 1 });
  await run(10_000);
  expect(Connection.made).toEqual([]);
});
