// What a page meets when it, or its signaling server, leaves something out.
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer, type SignalingServerOptions } from '@doyen/signaling/node';
import { webrtc } from '@doyen/webrtc';
import { type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { loopbackRtc as rtc } from '../../../webrtc/test/native/room.ts';
import { createSecret, joinRoom } from '../../src/index.ts';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, createFolder, SOON } from '../server/site.ts';

const UNCHECKED = { code: 'access-denied', message: /nobody checks the token/ };
const NO_STUN = { code: 'ice-servers-failed', message: /--stun none/ };

/** A signaling server on loopback, which pages reach under any host name. */
async function serve({ onTestFinished }: TestContext, options: SignalingServerOptions = {}) {
  const server = createSignalingServer(options);
  const { port } = await server.listen();
  onTestFinished(() => server.close({ spreadMs: 0 }));

  const network = { isUp: true };
  class LoopbackSocket extends WebSocket {
    constructor(address: string, protocol?: string) {
      const url = new URL(address);
      url.hostname = '127.0.0.1';
      if (!network.isUp) url.pathname = '/offline';
      super(url, protocol);
    }
  }
  const page = (host = '127.0.0.1') => ({
    ...{ signaling: `ws://${host}:${port}/v1`, secret: 'none', rtc, WebSocket: LoopbackSocket },
  });

  async function enter(more: object) {
    const base = { cluster: 'list', initial: [] as string[], actions, id: crypto.randomUUID() };
    const room = await joinRoom({ ...base, store: memoryStore(), ...page(), ...more });
    onTestFinished(() => room.leave());
    const faults: string[] = [];
    room.node.addEventListener('fault', ({ code, message }) => faults.push(`${code} ${message}`));
    return Object.assign(room, { faults });
  }

  async function startNode(more: object) {
    const node = await join({ cluster: 'job', transport: webrtc({ ...page(), ...more }) });
    onTestFinished(() => node.leave());
    const faults: string[] = [];
    node.addEventListener('fault', ({ code, message }) => faults.push(`${code} ${message}`));
    return { node, faults };
  }

  return { server, network, page, enter, startNode };
}

type Site = Awaited<ReturnType<typeof serve>>;

for (const [rule, what, optionsOf, { code, message }] of [
  ['W19f', 'a token that nobody checks', () => ({ token: () => 'ada' }), UNCHECKED],
  ['W15a', 'a public server without STUN', (site: Site) => site.page('signal.example'), NO_STUN],
] as const) {
  test.concurrent(`${rule}: ${what} fails a newcomer`, async (context) => {
    const { expect } = context;
    const site = await serve(context);
    const error = { code, message: expect.stringMatching(message) };
    await expect(site.enter(optionsOf(site))).rejects.toMatchObject(error);

    const { node } = await site.startNode(optionsOf(site));
    await expect(node.leadership.waitForLeader()).rejects.toMatchObject(error);
  });

  test.concurrent(`${rule}: ${what} closes no saved room, and no room with a server`, async (context) => {
    const { expect } = context;
    const site = await serve(context);
    const device = { id: 'phone', store: memoryStore() };
    const earlier = await site.enter(device);
    await earlier.actions.add('saved');
    await earlier.leave();

    const saved = await site.enter({ ...device, ...optionsOf(site) });
    await expect.poll(() => saved.faults.join(), SOON).toMatch(message);
    await saved.actions.add('more');
    expect(saved.value).toEqual(['saved', 'more']);

    const options = { initial: [] as string[], actions, authorize: () => true };
    const rooms = createRoomServer({ ...options, directory: createFolder(context) });
    context.onTestFinished(() => rooms.close());
    const { url: server } = await rooms.listen();
    const served = await site.enter({ ...optionsOf(site), cluster: 'other', server });
    expect(await served.actions.add('confirmed', { final: true })).toBe(1);
  });

  test.concurrent(`${rule}: ${what} does not end a node that has started offline`, async (context) => {
    const { expect } = context;
    const site = await serve(context);
    site.network.isUp = false;
    const { node, faults } = await site.startNode(optionsOf(site));
    await node.leadership.waitForLeader();

    site.network.isUp = true;
    await expect.poll(() => faults.join(), SOON).toMatch(message);
    expect(node.leadership.isSelf).toBe(true);
  });
}

test.concurrent("W19f: a private room may have a token that only its room's server checks", async (context) => {
  const { expect } = context;
  const site = await serve(context);
  const options = { secret: createSecret(), token: () => 'ada' };
  const [ada, bob] = [await site.enter(options), await site.enter(options)];
  await ada.actions.add('shared');
  await expect.poll(() => bob.value, SOON).toEqual(['shared']);
});

test.concurrent('W15a: a choice of none, or a private network, needs no STUN server', async (context) => {
  const { expect } = context;
  const [silent, chosen] = [await serve(context), await serve(context, { iceServers: [] })];
  const rooms = await Promise.all([
    chosen.enter(chosen.page('signal.example')),
    silent.enter({ ...silent.page('signal.example'), cluster: 'own', iceServers: [] }),
    silent.enter(silent.page('192.168.1.20')),
  ]);
  for (const room of rooms) expect([await room.actions.add('x'), room.faults]).toEqual([1, []]);
});

test.concurrent('W19e: a failing token() ends the links of an ended session, but not in an outage', async (context) => {
  const { expect } = context;
  const login = { isFailing: false, requests: new Set<string>() };
  const site = await serve(context, {
    onError: () => undefined,
    authorize({ token = '' }) {
      if (!login.isFailing || token === 'ada') return { user: token, expiresAt: Date.now() + 3000 };
      login.requests.add(token);
      if (token === 'outage') throw new Error('The login service is down');
      return false;
    },
  });
  const start = (user: string) =>
    site.startNode({
      token() {
        if (login.isFailing && user !== 'ada') throw new Error('Cannot refresh the session');
        return user;
      },
    });
  const [ada, ended, outage] = [await start('ada'), await start('ended'), await start('outage')];
  await expect.poll(() => ada.node.members.length, SOON).toBe(3);

  login.isFailing = true;
  await sleep(25_000);
  expect(login.requests.size).toBe(0);
  await expect.poll(() => login.requests.size, { timeout: 90_000 }).toBe(2);
  await expect.poll(() => ended.faults.join(), { timeout: 30_000 }).toContain('access-denied');
  const isCutOff = () => ended.node.members.every(({ link }) => link !== 'direct');
  await expect.poll(isCutOff, SOON).toBe(true);

  expect(outage.faults.join()).not.toContain('access-denied');
  expect(outage.node.leadership.current?.id).toBe(ada.node.id);
}, 180_000);
