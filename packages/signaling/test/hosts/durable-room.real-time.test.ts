import { once } from 'node:events';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { roomIdOf } from '../../src/index.ts';
import { RawSocket } from '../raw-socket.ts';
import type { OptionsName } from './options.ts';
import { startWorkerdHost, type WorkerdHost } from './workerd-host.ts';

// An object hibernates 10 s after its last event, which is the hello alarm at 5 s. The next alarm
// is at 27.5 s.
const ASLEEP_MS = 20_000;

let host: WorkerdHost;
beforeAll(async () => {
  host = await startWorkerdHost();
});
afterAll(() => host.close());

/** Joins three members and records their resume tokens. */
async function room(name: string, options: OptionsName = 'none') {
  const url = await host.serve(options);
  const id = roomIdOf(name);
  const open = () => new RawSocket(`${url}/rooms/${id}`, {}, { isFrameEnough: true });
  const members = [open(), open(), open()] as const;
  const peers: string[] = [];
  const tokens: string[] = [];
  for (const member of members) {
    const { peer, resume } = await member.enter();
    peers.push(String(peer));
    tokens.push(String(resume));
  }
  const metrics = () => host.metrics(url, id);
  const object = (await metrics()).id;
  return { open, members, peers, tokens, metrics, makes: () => host.makes(object) };
}

const seqs = ({ received }: RawSocket) =>
  received.filter(({ type }) => type !== 'signal').flatMap(({ seq }) => seq ?? []);

test.concurrent('S15: members, sequence numbers and away status survive hibernation', async () => {
  const [signaled, left, resumed] = await Promise.all([
    room('signaled'),
    room('left'),
    room('resumed'),
  ]);
  resumed.members[2].socket.terminate();
  await resumed.members[0].waitFor('away');
  await new Promise((resolve) => setTimeout(resolve, ASLEEP_MS));

  signaled.members[0].send({ type: 'signal', to: signaled.peers[1], data: 'awake?' });
  const signal = await signaled.members[1].waitFor('signal');
  expect(signal).toEqual({ type: 'signal', from: signaled.peers[0], data: 'awake?' });

  left.members[2].socket.close(1000);
  const goodbye = { type: 'left', peer: left.peers[2], reason: 'bye', seq: 3 };
  expect(await left.members[0].waitFor('left')).toEqual(goodbye);

  const again = await resumed.open().enter({ resume: resumed.tokens[2] ?? '' });
  expect(again['peer']).toBe(resumed.peers[2]);
  await resumed.members[0].waitFor('back');
  expect(seqs(resumed.members[0])).toEqual([0, 1, 2, 3, 4]);

  for (const { makes, metrics } of [signaled, left, resumed]) {
    expect(await makes()).toBe(2);
    expect(await metrics()).toMatchObject({ stored: 1 });
  }
});

test.concurrent('S15, S24: pings do not wake an object but still count as activity', async () => {
  const { members, makes } = await room('pings', 'drowsy');
  const ping = setInterval(() => {
    for (const member of members) member.send({ type: 'ping' });
  }, 500);
  try {
    // Hibernation takes 10 s without events, so a second construction shows that pings are not
    // events.
    await vi.waitUntil(async () => (await makes()) === 2, { timeout: 35_000 });
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  } finally {
    clearInterval(ping);
  }
  const types = new Set(members.flatMap(({ received }) => received.map(({ type }) => type)));
  expect([...types]).toEqual(['welcome', 'ready', 'joined', 'pong']);
});

test('S7, S15: members resume with the same ids after a runtime crash', async () => {
  const { members, open, peers, tokens } = await room('killed');
  await host.restart();
  for (const { closed } of members) expect(await closed).toBe(1006);
  const first = open();
  const ready = await first.enter({ resume: tokens[0] ?? '' });
  expect(ready).toMatchObject({
    peer: peers[0],
    peers: [
      { peer: peers[1], away: true },
      { peer: peers[2], away: true },
    ],
  });
  await open().enter({ resume: tokens[1] ?? '' });
  expect(await first.waitFor('back')).toMatchObject({ peer: peers[1] });
});

test('S9: an unused object clears its storage', async () => {
  const { members, metrics } = await room('emptied');
  for (const member of members) member.send({ type: 'bye' });
  const none = { members: 0, addresses: 0, stored: 0 };
  await vi.waitFor(async () => expect(await metrics()).toMatchObject(none), { timeout: 5_000 });
});

test('S10: rejects non-WebSocket requests and oversized headers', async () => {
  const url = `${await host.serve('none')}/rooms/${roomIdOf('refused')}`;
  expect((await fetch(url.replace('ws', 'http'))).status).toBe(426);
  const raw = new RawSocket(url, { headers: { origin: `https://${'x'.repeat(1_024)}` } });
  const [error] = await once(raw.socket, 'error');
  expect(String(error)).toContain('431');
});

test('S8: an invalid frame closes only its socket, and invalid UTF-8 is a bad message', async () => {
  const { members } = await room('broken');
  const [first, second, third] = members;
  const tcp = ({ socket }: RawSocket) => Reflect.get(socket, '_socket') as NodeJS.WritableStream;
  // An empty masked text frame with the reserved bits set.
  tcp(first).write(Buffer.from([0xf1, 0x80, 0, 0, 0, 0]));
  expect(await first.closed).toBe(1002);
  // A masked text frame with the byte 0xff.
  tcp(second).write(Buffer.from([0x81, 0x81, 0, 0, 0, 0, 0xff]));
  expect(await second.waitFor('error')).toMatchObject({ code: 'bad_message' });
  expect(await third.waitFor('away')).toMatchObject({ seq: 1 });
});

test.concurrent('S23c: authorize still receives the headers after hibernation, or the client reconnects', async () => {
  const url = `${await host.serve('cookieListed')}/rooms/${roomIdOf('cookies')}`;
  const open = (cookie: string) => {
    const headers = { origin: 'https://app.example', cookie };
    return new RawSocket(url, { headers }, { isFrameEnough: true });
  };
  const [usual, huge] = [open('session=hush'), open(`session=hush; a=${'x'.repeat(20_000)}`)];
  await Promise.all([usual.enter(), huge.enter()]);
  await new Promise((resolve) => setTimeout(resolve, ASLEEP_MS));

  for (const member of [usual, huge]) member.send({ type: 'renew' });
  await usual.waitFor('renewed');
  expect(await huge.closed).toBe(1012);
});
