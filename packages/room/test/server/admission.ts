import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer } from '@doyen/signaling/node';
import { type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import { PrivateRoom } from '../../../webrtc/src/private-room.ts';
import { watchedRtc } from '../../../webrtc/test/native/room.ts';
import { createSecret } from '../../src/index.ts';
import { knock, type Site, type StartSite } from './site.ts';

const SOON = { timeout: 20_000, interval: 100 };

/** Opens a raw socket, and completes its handshake. */
async function link(site: Site, user: string, address = '') {
  const guest = await knock(site, { token: user, user }, { address });
  const id = crypto.randomUUID();
  guest.socket.send(JSON.stringify({ v: 1, cluster: 'list', id, instance: id }));
  return guest;
}

const isOpen = ({ socket }: { socket: WebSocket }) => socket.readyState === WebSocket.OPEN;

/** A signaling server that decides independently of the server. */
async function startSignaling({ onTestFinished }: TestContext) {
  const gate = { isOpen: true, refusals: 0 };
  const authorize = () => {
    if (!gate.isOpen) gate.refusals += 1;
    return gate.isOpen;
  };
  const server = createSignalingServer({ authorize });
  const { url } = await server.listen({ port: 0, host: '127.0.0.1' });
  onTestFinished(() => server.close());
  return { signaling: url, gate };
}

class Foreign extends WebSocket {
  constructor(url: string) {
    super(url, { origin: 'https://other.example' });
  }
}

export function admissionTests(start: StartSite): void {
  test.concurrent('D3c, D3e: a denied newcomer is told what to correct, and stores nothing', async (context) => {
    const { expect } = context;
    const site = await start(context);
    for (const [options, remedy] of [
      [{ token: () => 'stale' }, /sign in/],
      [{ token: () => 'ann' }, /user is "eve". Pass joinRoom\(\) the same user/],
      [{ WebSocket: Foreign }, /Add its origin to the server's origins/],
    ] as const)
      await expect(site.visit('eve', options)).rejects.toMatchObject({
        code: 'access-denied',
        message: expect.stringMatching(remedy),
      });
    expect((await knock(site, { token: 'ann' })).answer).toBe(4412);
    expect((await knock(site, { token: 'ann', user: ['ann'] })).answer).toBe(4400);
    expect(await site.ask('stored')).toBe('[]');
  });

  test.concurrent('D3e: a newcomer outlasts a failing token(), a login outage and one stale token', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const tokens = ['offline', 'throw', 'throw', 'stale'];
    const ann = await site.visit('ann', {
      token() {
        const token = tokens.shift() ?? 'ann';
        if (token === 'offline') throw new Error('Failed to fetch');
        return token;
      },
    });
    await expect.poll(() => [ann.status, tokens], SOON).toEqual(['connected', []]);
  });

  test.concurrent('D3e: a denied page works on its copy, and enters with a fresh token', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const { signaling } = await startSignaling(context);
    const store = memoryStore();
    const options = { store, signaling, rtc: watchedRtc().rtc, secret: createSecret() };
    const earlier = await site.visit('eve', options);
    await earlier.actions.add('before');
    await earlier.node.leave();
    let token = 'stale';
    // Slow down the device's storage, so that the denial arrives before its copy has been read.
    const delays = [1500];
    const open = store.journal.bind(store);
    store.journal = (key) => {
      const journal = open(key);
      const read = journal.read.bind(journal);
      return Object.assign(journal, { read: () => sleep(delays.pop() ?? 0).then(read) });
    };
    const eve = await site.visit('eve', { ...options, token: () => token });
    await eve.actions.add('offline');
    await expect.poll(() => eve.events, SOON).toContain('access-denied');
    expect(eve.status).toBe('provisional');
    token = 'eve';
    const ann = await site.visit('ann', { secret: options.secret });
    await expect
      .poll(() => [eve.status, ann.value], SOON)
      .toEqual(['connected', ['before', 'offline']]);
  });

  test.concurrent('D30: a page with signaling can listen for the fault that names trustMembers', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const { signaling } = await startSignaling(context);
    const ann = await site.visit('ann', { signaling, rtc: watchedRtc().rtc });
    await expect.poll(() => ann.events, SOON).toEqual(['members-untrusted']);
  });

  test.concurrent('D23: a used room replays the calls that a user made before it had a server', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const { signaling } = await startSignaling(context);
    const earlier = await site.visit('ann', {
      server: undefined,
      signaling,
      rtc: watchedRtc().rtc,
    } as object);
    await earlier.actions.sign();
    await earlier.node.leave();
    const bob = await site.visit('bob');
    await bob.actions.sign();
    const ann = await site.visit('ann');
    await expect.poll(() => bob.value, SOON).toEqual(['bob', 'ann']);
    expect(ann.events).toEqual([]);
  });

  test.concurrent('D3d: a page has direct links only while both servers admit it', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const { signaling, gate } = await startSignaling(context);
    const { rtc, connections } = watchedRtc();
    const isLinked = () =>
      connections.some(({ connectionState }) => connectionState === 'connected');
    let token = 'brief';
    const ann = await site.visit('ann', { signaling, rtc: watchedRtc().rtc });
    const eve = await site.visit('eve', { signaling, rtc, token: () => token });
    await expect.poll(isLinked, SOON).toBe(true);

    token = 'stale';
    await expect.poll(() => eve.events, SOON).toContain('access-denied');
    await ann.actions.add('hidden');
    await expect.poll(() => ann.online, SOON).toEqual(['ann']);
    expect([isLinked(), eve.value, ann.unreachable]).toEqual([false, [], 0]);

    gate.isOpen = false;
    token = 'eve';
    await expect.poll(() => eve.value, SOON).toEqual(['hidden']);
    await expect.poll(() => gate.refusals, SOON).toBeGreaterThan(1);
    expect(isLinked()).toBe(false);

    gate.isOpen = true;
    await expect.poll(isLinked, SOON).toBe(true);
  });

  test.concurrent('D4a: a key opens only its own cluster', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const secret = new SharedSecret('secret');
    const name = `private:${new PrivateRoom(secret, 'list').id}`;
    const key = secret.roomKey('list');
    const answers = [];
    for (const fields of [{ key, cluster: 'other' }, { cluster: key }, { key }])
      answers.push((await knock(site, { ...fields, token: 'eve', user: 'eve' }, { name })).answer);
    expect(answers).toEqual([4400, 4400, 'greeted']);
  });

  test.for([
    ['eve', 32],
    ['anyone', 128],
  ] as const)('D7a: %s keeps %i sockets, and locks nobody out', async ([user, share], context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    const active = await link(site, user, '2001:db8::');
    const guests = [active];
    while (guests.length < 256) {
      active.socket.send('ping');
      guests.push(await link(site, user, `2001:db8::${guests.length}`));
    }
    expect(guests.filter(({ answer }) => answer !== 'greeted').length).toBe(0);
    await expect.poll(() => guests.filter(isOpen).length, SOON).toBe(share);
    expect([isOpen(active), ann.events]).toEqual([true, []]);
    expect((await link(site, 'bob', '2001:db8::')).answer).toBe('greeted');
    expect((await link(site, 'anyone', '192.0.2.1')).answer).toBe('greeted');
  });

  test('D7a: slow checks and silent sockets from one address do not displace another', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ticket = (token: string) => JSON.stringify({ v: 1, cluster: 'list', token });
    const { socket, code } = await site.intrude([]);
    // One at a time, these can outlast the first socket's time for its ticket on a busy machine.
    for (const messages of [[ticket('hang')], []]) {
      const intrude = () => site.intrude(messages, { address: '192.0.2.1' });
      for (let batch = 0; batch < 16; batch++)
        await Promise.all(Array.from({ length: 16 }, intrude));
    }
    expect(await site.ask('requests')).toHaveLength(64);
    socket.send(ticket('anyone'));
    expect(await Promise.race([code, once(socket, 'message').then(() => 'greeted')])).toBe(
      'greeted',
    );
  });

  test('D7b: abandoned messages are bounded, and make way for a larger one', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const [ann, bob] = [await site.visit('ann'), await site.visit('bob')];
    const continued = new Uint8Array(65_536).fill(3);
    const hoarders: Awaited<ReturnType<typeof link>>[] = [];
    for (let count = 0; count < 8; count++) {
      const hoarder = await link(site, `eve${count}`);
      for (let frames = 0; frames < 128; frames++) hoarder.socket.send(continued);
      hoarders.push(hoarder);
    }
    await expect.poll(() => hoarders.filter(isOpen).length, SOON).toBe(4);
    expect(await hoarders.find((hoarder) => !isOpen(hoarder))?.code).toBe(4429);
    // Eviction weighs size times age, so let these messages grow older than the honest one.
    await sleep(2000);
    const received = once(bob.node.channel('files'), 'message');
    await ann.node.channel('files').send('bob', new Uint8Array(10 * 1024 * 1024));
    await received;
    expect([hoarders.filter(isOpen).length, ann.events]).toEqual([2, []]);
  });
}
