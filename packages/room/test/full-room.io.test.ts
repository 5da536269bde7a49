import { setTimeout as sleep } from 'node:timers/promises';
import { combine, join, MemoryNetwork, memory, type Transport } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer, type SignalingServerOptions } from '@doyen/signaling/node';
import { webrtc } from '@doyen/webrtc';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { UNUSED_RTC } from '../../webrtc/test/fixtures.ts';
import { joinRoom, type RoomOptions } from '../src/index.ts';

const FULL = { code: 'room-full' };
const actions = { add: (draft: { count: number }) => ++draft.count };

async function roomForOne(access: SignalingServerOptions = {}) {
  const server = createSignalingServer({ limits: { maxRoomPeers: 1 }, ...access });
  const { url } = await server.listen();
  onTestFinished(() => server.close({ spreadMs: 0 }));
  const network = { signaling: url, secret: 'none', rtc: UNUSED_RTC, WebSocket };
  const open = async (options: Partial<RoomOptions<{ count: number }, typeof actions>> = {}) => {
    const settings = { cluster: 'full', initial: { count: 0 }, actions };
    const room = await joinRoom({ ...settings, ...network, ...options });
    onTestFinished(() => room.node.leave());
    return room;
  };
  return { server, network, open };
}

/** Pages with these options reach each other without signaling, like the tabs of a browser. */
function browser() {
  const network = new MemoryNetwork();
  return { wrapTransport: (transport: Transport) => combine(memory({ network }), transport) };
}

test('W20: a plain node fails', async () => {
  const { open, network } = await roomForOne();
  await open();
  const node = await join({ cluster: 'full', transport: webrtc(network) });
  onTestFinished(() => node.leave());
  await expect(node.ready()).rejects.toMatchObject(FULL);
});

test('W20: two tabs that are both refused reject', async () => {
  const { open } = await roomForOne();
  await open();
  const tab = browser();
  await Promise.all([open(tab), open(tab)].map((each) => expect(each).rejects.toMatchObject(FULL)));
});

test('W20: a page that shows its copy fails, and confirms no call', async () => {
  const { open } = await roomForOne();
  const device = { id: 'phone', store: memoryStore() };
  const earlier = await open(device);
  await earlier.actions.add();
  await earlier.node.leave();
  await open();
  const room = await open(device);
  await expect(room.actions.add()).rejects.toMatchObject(FULL);
  await expect(room.ready()).rejects.toMatchObject(FULL);
  expect([room.node.state, room.preview.count]).toEqual(['failed', 1]);
});

test('W20: a tab enters through its sibling, and later takes its slot', async () => {
  const { open } = await roomForOne();
  const tab = browser();
  const [first, second] = [await open(tab), await open(tab)];
  await expect(open()).rejects.toMatchObject(FULL);
  expect(await second.actions.add()).toBe(1);
  await first.node.leave();
  expect(await second.actions.add()).toBe(2);
});

test('W20: a tab that has entered survives a refusal just before its sibling leaves', async () => {
  const { open } = await roomForOne();
  const tab = browser();
  let onRefused: () => void = () => undefined;
  class Watched extends WebSocket {
    readonly watching = this.once('close', () => onRefused());
  }
  let token = Promise.resolve('valid');
  const first = await open(tab);
  const second = await open({ ...tab, WebSocket: Watched, token: () => token });
  await expect(open()).rejects.toMatchObject(FULL);
  await new Promise<void>((resolve) => (onRefused = resolve));
  token = sleep(1000, 'valid');
  await first.node.leave();
  expect(await second.actions.add()).toBe(1);
});

test('W20a: a page with a server keeps waiting for it', async () => {
  const { open } = await roomForOne();
  await open();
  const leaving = new AbortController();
  const joining = open({ server: 'ws://127.0.0.1:9', signal: leaving.signal });
  await expect(open()).rejects.toMatchObject(FULL);
  leaving.abort('waited');
  await expect(joining).rejects.toBe('waited');
});

test('W20a, S27b: a page takes an away slot of its address, whose member carries on', async () => {
  const { open, server } = await roomForOne({ authorize: () => true });
  const login = { token: () => 'valid' };
  const sockets: WebSocket[] = [];
  class Tracked extends WebSocket {
    readonly number = sockets.push(this);
  }
  let token = Promise.resolve('valid');
  const member = await open({ WebSocket: Tracked, token: () => token });
  const refused = new Promise((resolve) =>
    member.node.addEventListener('fault', ({ code }) => code === 'signaling-refused' && resolve(0)),
  );
  const reload = async () => {
    sockets[0]?.terminate();
    await expect.poll(() => server.metrics().away).toBe(1);
    expect((await open(login)).status).toBe('connected');
    return 'valid';
  };
  token = reload();
  await Promise.all([token, refused]);
  await expect(open(login)).rejects.toMatchObject(FULL);
  expect(await member.actions.add()).toBe(1);
});
