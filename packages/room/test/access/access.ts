import type { DoyenError } from '@doyen/core';
import { roomIdOf } from '@doyen/signaling';
import { beforeAll, type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import type { Host } from '../../../signaling/test/hosts/host.ts';
import { watchedRtc } from '../../../webrtc/test/native/room.ts';
import { joinRoom } from '../../src/index.ts';

const SOON = { timeout: 10_000 };
const EVENTUALLY = { timeout: 40_000 };

/** A member whose next tokens come from `login.script`, and otherwise are `login.token`. */
async function enter(context: TestContext, signaling: string, cluster: string, user: string) {
  const login = { token: user, script: [] as string[], faults: [] as string[] };
  const { rtc, connections } = watchedRtc();
  const room = await joinRoom({
    secret: 'none',
    ...{ cluster, signaling, user, id: user, rtc, WebSocket, persist: false },
    token() {
      const token = login.script.shift() ?? login.token;
      if (token === 'offline') throw new Error('Failed to fetch');
      return token;
    },
    initial: [] as string[],
    actions: { add: (list, item: string) => void list.push(item) },
  });
  room.node.addEventListener('fault', ({ code }) => login.faults.push(code));
  context.onTestFinished(() => room.node.leave());
  return Object.assign(room, { login, connections });
}

/** What withdrawing access does to a real room, on one kind of signaling server. */
export function accessContract(startHost: () => Promise<Host>): void {
  let host: Host;
  beforeAll(async () => {
    host = await startHost();
    return () => host.close();
  });

  async function openRoom(context: TestContext, options: 'named' | 'login') {
    const { expect } = context;
    const [url, cluster] = [await host.serve(options), crypto.randomUUID()];
    const [eve, ada] = [
      await enter(context, url, cluster, 'eve'),
      await enter(context, url, cluster, 'ada'),
    ];
    await expect.poll(() => ada.node.members.length, SOON).toBe(2);
    await ada.actions.add('before');
    await expect.poll(() => eve.value, SOON).toEqual(['before']);
    const remove = (user: string) => host.remove(url, { roomId: roomIdOf(cluster), user });
    return { eve, ada, remove };
  }

  test.concurrent('W19: a removed host stops reading, writing and hosting', async (context) => {
    const { expect } = context;
    const { eve, ada, remove } = await openRoom(context, 'named');
    const errors: (DoyenError | undefined)[] = [];
    eve.node.addEventListener('statechange', ({ error }) => errors.push(error));
    expect(eve.node.leadership.isSelf).toBe(true);
    await remove('eve');
    await expect.poll(() => errors.at(-1)?.code, SOON).toBe('removed');
    await ada.actions.add('after', { timeoutMs: SOON.timeout });
    await expect.poll(() => ada.status, SOON).toBe('connected');
    await expect(eve.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
    expect([eve.node.state, eve.node.leadership.isSelf]).toEqual(['failed', false]);
    expect([eve.value, ada.value, ada.online]).toEqual([['before'], ['before', 'after'], ['ada']]);
  });

  test.concurrent('W19b: a denied member is cut off, and its calls merge once it is admitted', async (context) => {
    const { expect } = context;
    const { eve, ada } = await openRoom(context, 'login');
    eve.login.token = 'stale';
    await expect.poll(() => eve.login.faults, EVENTUALLY).toContain('access-denied');
    await Promise.all([ada.actions.add('ada'), eve.actions.add('eve')]);
    expect([`${ada.value}`, `${eve.value}`]).toEqual(['before,ada', 'before,eve']);
    expect(eve.status).toBe('provisional');
    eve.login.token = 'eve';
    for (const room of [ada, eve])
      await expect.poll(() => [...room.value].sort(), EVENTUALLY).toEqual(['ada', 'before', 'eve']);
  }, 120_000);

  test.concurrent('W19c: a failing login server and one stale token break no link', async (context) => {
    const { expect } = context;
    const { eve, ada } = await openRoom(context, 'login');
    const [link] = eve.connections.slice(-1);
    eve.login.script.push('stale', 'throw', 'offline', 'eve');
    ada.login.script.push('hang', 'stale', 'ada');
    await expect.poll(() => [...eve.login.script, ...ada.login.script], EVENTUALLY).toEqual([]);
    await ada.actions.add('after');
    await expect.poll(() => eve.value, SOON).toEqual(['before', 'after']);
    expect(link?.connectionState).toBe('connected');
  });
}
