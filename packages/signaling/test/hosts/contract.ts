import { createHmac } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { roomIdOf } from '../../src/index.ts';
import { connectSignaling, type SignalingClient } from '../../src/internal.ts';
import { once, until } from '../once.ts';
import { RawSocket } from '../raw-socket.ts';
import { admissionContract } from './admission.ts';
import type { Host } from './host.ts';
import { APP_ORIGINS, type OptionsName } from './options.ts';

/**
 * The contract for every signaling host. Each host has its own test file so that they run in
 * parallel.
 */
export function signalingContract(startHost: () => Promise<Host>): void {
  let host: Host;
  let rooms = 0;
  const undo: (() => void)[] = [];
  beforeAll(async () => {
    host = await startHost();
  });
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) step();
    await host.hookCalls();
  });
  afterAll(() => host.close());
  admissionContract(() => host);

  /** Sets up an unused room. */
  async function start(options: OptionsName = 'none') {
    const url = await host.serve(options);
    rooms += 1;
    const room = roomIdOf(`contract ${rooms}`);
    const open = (headers: Record<string, string> = {}, query = ''): RawSocket => {
      const ending = { isFrameEnough: host.isLateToHangUp };
      const raw = new RawSocket(`${url}/rooms/${room}${query}`, { headers }, ending);
      undo.push(() => raw.socket.terminate());
      return raw;
    };
    const connect = (extra: object = {}): SignalingClient => {
      const client = connectSignaling({ url, room, WebSocket, random: () => 0.01, ...extra });
      undo.push(() => client.close());
      return client;
    };
    const port = Number(new URL(url).port);
    return { url, port, room, open, connect, metrics: () => host.metrics(url, room) };
  }

  /** Joins two members, to check that the second is unaffected by what happens to the first. */
  async function pair(options?: OptionsName) {
    const running = await start(options);
    const hostile = running.open();
    await hostile.enter();
    const bystander = running.open();
    const ready = await bystander.enter();
    return { ...running, hostile, bystander, peer: String(ready['peer']) };
  }

  async function refusalOf(raw: RawSocket, hello: object = {}): Promise<number> {
    await raw.waitFor('welcome');
    raw.send({ type: 'hello', ...hello });
    return raw.closed;
  }

  describe('TURN credentials', () => {
    test('S31: they cover UDP and TCP, expire, and are signed as coturn expects', async () => {
      const { open } = await start('turn');
      const { iceServers } = await open().enter({ token: 'good' });
      const [{ username }] = iceServers as [{ username: string }];
      expect(iceServers).toEqual([
        {
          urls: ['turn:turn.example', 'turn:turn.example?transport=tcp', 'turns:turn.example:443'],
          username,
          credential: createHmac('sha1', 'secret').update(username).digest('base64'),
        },
      ]);
      const hours = (1000 * Number.parseInt(username, 10) - Date.now()) / 3_600_000;
      expect(hours).toBeCloseTo(24, 1);
    });

    test('S32: a renewal needs a valid token, is rate-limited, and is invisible to the room', async () => {
      const { open } = await start('turn');
      const [ada, eve] = [open(), open()];
      const { iceServers } = await ada.enter({ token: 'good' });
      await eve.enter({ token: 'good' });
      ada.send({ type: 'renew', token: 'good' });
      const renewed = await ada.waitFor('renewed');
      expect(renewed['iceServers']).toHaveLength(1);
      expect(renewed['iceServers']).not.toEqual(iceServers);

      ada.received.length = 0;
      ada.send({ type: 'renew', token: 'good' });
      expect(await ada.waitFor('renewed')).toEqual({ type: 'renewed', hasIceFailed: true });
      eve.send({ type: 'renew', token: 'bad' });
      expect(await eve.closed).toBe(4401);
      expect(eve.received.map(({ type }) => type)).toEqual(['welcome', 'ready', 'error']);
    });

    test('S32: a slow provider is reported, blocks no join, and gets through in a renewal', async () => {
      const raw = (await start('iceSlow')).open();
      expect(await raw.enter()).toMatchObject({ iceServers: [], hasIceFailed: true });
      expect(await host.hookCalls()).toEqual(['Error: iceServers() timed out after 1.5 s']);
      raw.send({ type: 'renew' });
      expect((await raw.waitFor('renewed', 10_000))['iceServers']).toHaveLength(1);
    });
  });

  describe('input validation', () => {
    test('S8, S10: malformed messages get bad_message, and the third closes with 4400', async () => {
      const { hostile, bystander } = await pair();
      hostile.send('not json');
      expect(await hostile.waitFor('error')).toEqual({ type: 'error', code: 'bad_message' });
      hostile.send('{"type":"signal"}');
      hostile.send('[1,2]');
      expect(await hostile.closed).toBe(4400);
      await expectAlive(bystander);
      expect(bystander.received.map(({ type }) => type)).toContain('away');
    });

    test('S8, S10: a frame over 16 KiB closes with 1009', async () => {
      const { hostile, bystander } = await pair();
      hostile.send('x'.repeat(16 * 1024 + 1));
      expect(await hostile.closed).toBe(1009);
      await expectAlive(bystander);
    });

    test('S8, S10: a binary frame closes with 1003', async () => {
      const { hostile, bystander } = await pair();
      hostile.socket.send(Buffer.from('{"type":"ping"}'), { binary: true });
      expect(await hostile.closed).toBe(1003);
      await expectAlive(bystander);
    });

    test('S10: a flood is dropped with rate_limited, then closed with 4429', async () => {
      const { hostile, bystander, peer } = await pair('slowRefill');
      for (let i = 0; i < 2_000; i += 1) hostile.send({ type: 'signal', to: peer, data: 'x' });
      expect(await hostile.closed).toBe(4429);
      expect(await hostile.waitFor('error')).toMatchObject({ code: 'rate_limited' });
      await expectAlive(bystander);
      expect(bystander.received.filter(({ type }) => type === 'signal').length).toBeLessThan(520);
    });
  });

  describe('a hello in the URL', () => {
    const inUrl = (hello: object) =>
      `?hello=${encodeURIComponent(JSON.stringify({ type: 'hello', ...hello }))}`;

    test('S12b: joins the room without any message from the client', async () => {
      const { open, bystander } = await pair();
      const early = open({}, inUrl({ meta: 'ü & +?' }));
      expect(await early.waitFor('welcome')).toMatchObject({ hasHello: true });
      const { peer } = await early.waitFor('ready');
      expect(await bystander.waitFor('joined')).toMatchObject({ peer, meta: 'ü & +?' });
    });

    test('S12b: must still pass authorize', async () => {
      const { open } = await start('guarded');
      expect(await open({}, inUrl({})).closed).toBe(4401);
    });

    test.each([
      ['has a token', inUrl({ token: 'logged' })],
      ['has a resume token', inUrl({ resume: 'logged' })],
      ['has too much meta', inUrl({ meta: 'x'.repeat(1_025) })],
      ['is too long', inUrl({ padding: 'x'.repeat(2_048) })],
      ['is another message', inUrl({ type: 'bye' })],
      ['is malformed', '?hello=%7B%E0%A4%A'],
    ])('S12b: is ignored if it %s', async (_, query) => {
      const { open } = await start();
      const raw = open({}, query);
      expect(await raw.waitFor('welcome')).not.toHaveProperty('hasHello');
      await raw.enter();
      expect(raw.received.map(({ type }) => type)).toEqual(['welcome', 'ready']);
    });
  });

  describe('idle sockets', () => {
    test('S10: a socket that never sends hello is closed with 4408', async () => {
      const { open } = await start('hasty');
      expect(await open().closed).toBe(4408);
    });

    test('S24: a silent member is pinged, then closed with 1001', async () => {
      const { open } = await start('watchful');
      const silent = open();
      await silent.enter();
      await silent.waitFor('ping');
      expect(await silent.closed).toBe(1001);
    });

    test('S24: pings keep a member connected and are invisible to its peers', async () => {
      const { open } = await start('watchful');
      const members = [open(), open()];
      for (const member of members) await member.enter();
      for (let i = 0; i < 8; i += 1) {
        await new Promise((resolve) => setTimeout(resolve, 500));
        for (const member of members) member.send('{"type":"ping"}');
      }
      const types = () => members.flatMap(({ received }) => received.map(({ type }) => type));
      await until(() => types().filter((type) => type === 'pong').length === 16);
      expect(types()).not.toContain('away');
    });
  });

  describe('presence', () => {
    test('S7: resuming on a second socket closes the first with 4409', async () => {
      const { open } = await start();
      const watcher = open();
      await watcher.enter();
      const first = open();
      const ready = await first.enter();
      const second = open();
      const again = await second.enter({ resume: String(ready['resume']) });
      expect(again['peer']).toBe(ready['peer']);
      expect(await first.closed).toBe(4409);
      expect(watcher.received.map(({ type }) => type)).toEqual(['welcome', 'ready', 'joined']);
    });

    test('S7: exactly one of many sockets racing with the same token survives', async () => {
      const { metrics, open } = await start();
      const first = open();
      const ready = await first.enter();
      const racers = Array.from({ length: 8 }, () => open());
      await Promise.all(racers.map((racer) => racer.waitFor('welcome')));
      for (const racer of racers) racer.send({ type: 'hello', resume: ready['resume'] });
      const codes: number[] = [];
      for (const racer of racers) void racer.closed.then((code) => codes.push(code));
      await until(() => codes.length === 7);
      expect(codes).toEqual(Array(7).fill(4409));
      expect(await first.closed).toBe(4409);
      expect(await metrics()).toMatchObject({ sockets: 1, members: 1, away: 0 });
    });

    test('S7: any message on the resumed socket, even a ping, revokes the old token', async () => {
      const { open } = await start();
      const ready = await open().enter();
      const second = open();
      await second.enter({ resume: String(ready['resume']) });
      // Timestamps have millisecond resolution.
      await new Promise((resolve) => setTimeout(resolve, 10));
      await expectAlive(second);
      const thief = await open().enter({ resume: String(ready['resume']) });
      expect(thief['peer']).not.toBe(ready['peer']);
    });

    test('S21: a dropped member is away immediately, and back when it resumes', async () => {
      const { open } = await start();
      const watcher = open();
      await watcher.enter();
      const first = open();
      const ready = await first.enter();
      first.socket.terminate();
      expect(await watcher.waitFor('away')).toMatchObject({ peer: ready['peer'], seq: 2 });
      await open().enter({ resume: String(ready['resume']) });
      expect(await watcher.waitFor('back')).toMatchObject({ peer: ready['peer'], seq: 3 });
    });

    test('S21: a member that does not resume in time leaves', async () => {
      const { hostile: leaver, bystander } = await pair('forgetful');
      leaver.socket.terminate();
      await bystander.waitFor('away');
      expect(await bystander.waitFor('left')).toMatchObject({ reason: 'timeout', seq: 2 });
    });

    test('S21: bye or close code 1000 emits left immediately', async () => {
      const { hostile: leaver, bystander, open } = await pair();
      leaver.send({ type: 'bye' });
      expect(await bystander.waitFor('left')).toMatchObject({ reason: 'bye' });
      expect(await leaver.closed).toBe(1000);
      const closer = open();
      await closer.enter();
      bystander.received.length = 0;
      closer.socket.close(1000);
      expect(await closer.closed).toBe(1000);
      expect(await bystander.waitFor('left')).toMatchObject({ reason: 'bye' });
    });

    test('S2, S4: two clients meet, exchange a signal and see each other leave', async () => {
      const { connect, metrics } = await start();
      const first = connect({ meta: 'first' });
      await once(first, 'ready');
      const second = connect({ meta: 'second' });
      const [joined] = await Promise.all([once(first, 'joined'), once(second, 'ready')]);
      expect(joined).toMatchObject({ peer: second.peer, meta: 'second' });
      expect([...second.peers.values()]).toEqual([{ peer: first.peer, meta: 'first' }]);
      expect(second.send(first.peer ?? '', 'offer')).toBe(true);
      expect(await once(first, 'signal')).toMatchObject({ from: second.peer, data: 'offer' });
      const gone = second.peer;
      second.close();
      expect(await once(first, 'left')).toMatchObject({ peer: gone, reason: 'bye' });
      expect(second.state).toBe('closed');
      await until(async () => (await metrics()).sockets === 1);
    });

    test('S7: a dropped client resumes with the same id, and its peer sees away and back', async () => {
      const { connect, metrics } = await start();
      const sockets: WebSocket[] = [];
      class Tracked extends WebSocket {
        constructor(address: string, protocol?: string) {
          super(address, protocol);
          sockets.push(this);
        }
      }
      const watcher = connect();
      await once(watcher, 'ready');
      const client = connect({ WebSocket: Tracked });
      await once(client, 'ready');
      const peer = client.peer;
      const seen: string[] = [];
      for (const type of ['joined', 'left', 'away', 'back'] as const)
        watcher.addEventListener(type, (event) => seen.push(event.type));
      const again = once(client, 'ready');
      sockets[0]?.terminate();
      await again;
      expect(client.peer).toBe(peer);
      await until(() => seen.includes('back'));
      expect(seen.filter((type) => type !== 'joined')).toEqual(['away', 'back']);
      expect(await metrics()).toMatchObject({ sockets: 2, members: 2, away: 0 });
    });

    test('S9: no state remains after everyone leaves', async () => {
      const { hostile, bystander, metrics } = await pair('forgetful');
      hostile.send({ type: 'bye' });
      bystander.socket.terminate();
      const none = { sockets: 0, pending: 0, rooms: 0, members: 0, away: 0, addresses: 0 };
      await vi.waitFor(async () => expect(await metrics()).toMatchObject(none), { timeout: 5_000 });
    });

    test('S10, S22: a client reports a full room and joins when a slot opens', async () => {
      const { open, connect } = await start('single');
      const holder = open();
      await holder.enter();
      const client = connect({ random: () => 0.05 });
      expect(await once(client, 'error')).toMatchObject({ code: 'room_full' });
      await until(() => client.state === 'waiting');
      holder.send({ type: 'bye' });
      await once(client, 'ready');
    });
  });

  describe('access control', () => {
    test('S23: an unlisted origin is closed with 1008 before welcome', async () => {
      const { open } = await start('listed');
      const outsider = open({ origin: 'https://app.example.evil.example' });
      expect(await outsider.closed).toBe(1008);
      expect(outsider.closeReason).toBe('origin not allowed');
      expect(outsider.received).toEqual([]);
      await open({ origin: 'https://app.example' }).enter();
    });

    test("S23b: an app's origin is admitted if it is listed", async () => {
      const { open } = await start('listed');
      for (const origin of APP_ORIGINS) await open({ origin }).enter();
      for (const origin of ['other://localhost', 'null']) {
        expect(await open({ origin }).closed).toBe(1008);
      }
    });

    test('S23: only same-host origins are allowed by default', async () => {
      const { open, port } = await start();
      await open({ origin: `http://127.0.0.1:${port}` }).enter();
      expect(await open({ origin: `http://127.0.0.1:${port + 1}` }).closed).toBe(1008);
      expect(await open({ origin: 'null' }).closed).toBe(1008);
    });

    test('S23: * allows every origin', async () => {
      const { open } = await start('everywhere');
      await open({ origin: 'https://anywhere.example' }).enter();
    });

    test('S12: authorize receives the room, token, origin and address, and controls access', async () => {
      const { open, room } = await start('guarded');
      const origin = 'https://app.example';
      await open({ origin }).enter({ token: 'good' });
      const request = { roomId: room, token: 'good', origin, address: '127.0.0.1' };
      expect(await host.hookCalls()).toEqual([request]);
      const refused = open();
      expect(await refusalOf(refused, { token: 'bad' })).toBe(4401);
      expect(await refused.waitFor('error')).toMatchObject({ code: 'unauthorized' });
    });

    test('S10, S12: authorize may be slow but eventually times out', async () => {
      const { open } = await start('slow');
      await open().enter({ token: '300' });
      expect(await refusalOf(open(), { token: '3000' })).toBe(1013);
    });

    test('S22: a rejected token fails permanently and exposes the close code', async () => {
      const { connect } = await start('guardedHere');
      const client = connect({ token: () => 'bad' });
      expect(await once(client, 'error')).toMatchObject({ code: 'unauthorized' });
      await until(() => client.state === 'failed');
      expect(client.code).toBe(4401);
    });

    test('S23: with authorize, a client without an origin needs a token', async () => {
      const { open } = await start('guardedHere');
      expect(await refusalOf(open())).toBe(4401);
      expect(await host.hookCalls()).toEqual([]);
      await open().enter({ token: 'good' });
    });

    test('S8, S12: a throwing hook rejects the client and is reported without crashing the server', async () => {
      const { open } = await start('throwing');
      expect(await refusalOf(open(), { token: 'boom' })).toBe(1013);
      expect(await host.hookCalls()).toEqual([['authorize', true]]);
      expect(await open().enter({ token: 'fine' })).toMatchObject({
        iceServers: [],
        hasIceFailed: true,
      });
      expect(await host.hookCalls()).toEqual([['iceServers', true]]);
    });

    test('S12: admitted clients receive the ICE servers', async () => {
      const iceServers = [{ urls: ['stun:stun.example'] }];
      for (const options of ['iceListed', 'iceAsked'] as const) {
        const { open } = await start(options);
        expect(await open().enter()).toMatchObject({ iceServers });
      }
    });

    test('S10: clients with the same IPv6 prefix or forwarded address share a limit', async () => {
      const { open } = await start('twoEach');
      await open({ 'x-address': '2001:db8:1:2::1' }).enter();
      await open({ 'x-address': '2001:db8:1:2:ffff::' }).enter();
      expect(await open({ 'x-address': '2001:db8:1:2::abc' }).closed).toBe(4429);
    });

    test('S28: a removed member is closed with 4401 and cannot resume', async () => {
      const { open, url, room } = await start('named');
      const watcher = open();
      await watcher.enter({ token: 'alice' });
      const [first, second] = [open(), open()];
      const { peer, resume } = await first.enter({ token: 'mallory' });
      await second.enter({ token: 'mallory' });
      await host.remove(url, { roomId: room, user: 'mallory' });
      expect(await Promise.all([first.closed, second.closed])).toEqual([4401, 4401]);
      expect(await watcher.waitFor('left')).toMatchObject({ peer, reason: 'removed' });
      const again = await open().enter({ token: 'mallory', resume: String(resume) });
      expect(again['peer']).not.toBe(peer);
      await expectAlive(watcher);
    });

    test('S28b: removing a user from one room leaves them in another', async () => {
      const { open, url } = await start('named');
      const member = open();
      await member.enter({ token: 'alice' });

      await host.remove(url, { roomId: roomIdOf('another'), user: 'alice' });
      await expectAlive(member);
    });

    test('S28e: an authorize that reads room admits nobody, and the error names roomId', async () => {
      const { open } = await start('guessing');
      expect(await refusalOf(open(), { token: 'any' })).toBe(1013);
      expect(await host.hookCalls()).toEqual([expect.stringContaining('Read roomId')]);
    });

    test('S28: a client whose permission expires resumes with a fresh token and the same id', async () => {
      const { connect } = await start('named');
      const tokens = ['alice 1000', 'alice'];
      const client = connect({ token: () => tokens.shift() ?? 'alice' });
      await once(client, 'ready');
      const { peer } = client;
      await until(() => client.state !== 'ready', 10_000);
      await once(client, 'ready');
      expect([client.peer, tokens]).toEqual([peer, []]);
    });

    test('S29: logs joins, disconnects and rejections without addresses', async () => {
      const { open } = await start('logged');
      const [hostile, leaver] = [open(), open()];
      const [first, second] = [await hostile.enter(), await leaver.enter()];
      hostile.send('junk');
      await hostile.closed;
      leaver.socket.close(1000);
      const events: unknown[] = [];
      const hear = (count: number) =>
        until(async () => events.push(...(await host.hookCalls())) === count);
      await hear(4);
      await open({ origin: 'https://other.example' }).closed;
      await hear(5);
      expect(JSON.parse(JSON.stringify(events))).toEqual([
        { type: 'joined', peer: first['peer'] },
        { type: 'joined', peer: second['peer'] },
        { type: 'refused', code: 4400, reason: 'malformed', peer: first['peer'] },
        { type: 'closed', code: 1000, peer: second['peer'] },
        {
          type: 'refused',
          code: 1008,
          reason: 'origin not allowed',
          origin: 'https://other.example',
        },
      ]);
    });

    test('S20: a session logs nothing by default', async () => {
      host.printed();
      const { hostile, bystander, peer } = await pair();
      hostile.send({ type: 'signal', to: peer, data: 'v=0 o=- secret' });
      await bystander.waitFor('signal');
      hostile.send('junk');
      await hostile.waitFor('error');
      expect(host.printed()).toBe('');
    });

    test('S25: responds with 404 to a path that is not a room', async () => {
      const { url, room } = await start();
      for (const path of ['/rooms/short', '', `/rooms/${room}/more`, `/rooms/${'x'.repeat(65)}`])
        expect(await statusOf(url + path)).toBe(404);
      expect(await statusOf(`${url.replace('v1', 'v2')}/rooms/${room}`)).toBe(404);
      const raw = new RawSocket(`${url}/rooms/${room}?a=b`);
      await raw.enter();
      raw.socket.terminate();
      expect(raw.socket.protocol).toBe('doyen.signal.v1');
    });
  });
}

async function expectAlive(raw: RawSocket): Promise<void> {
  raw.send({ type: 'ping' });
  await raw.waitFor('pong');
}

/** Returns the HTTP status of a rejected upgrade. */
function statusOf(url: string): Promise<number | undefined> {
  const socket = new WebSocket(url);
  return new Promise((resolve, reject) => {
    socket.on('open', () => reject(new Error(`${url} was not refused`)));
    socket.on('error', reject);
    socket.on('unexpected-response', (_, response) => {
      resolve(response.statusCode);
      socket.terminate();
    });
  });
}
