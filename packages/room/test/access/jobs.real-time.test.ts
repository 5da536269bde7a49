// Which refusals stop a member's job.
import { setTimeout as sleep } from 'node:timers/promises';
import { type DoyenNode, join } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer } from '@doyen/signaling/node';
import { webrtc } from '@doyen/webrtc';
import { type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { loopbackRtc as rtc } from '../../../webrtc/test/native/room.ts';
import { joinRoom } from '../../src/index.ts';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, createFolder, SOON } from '../server/site.ts';

type Refusal = 'login' | 'origin' | 'outage' | 'stale token';

/** A server's `authorize` and a page's sockets, of which `refuse()` ends the current one. */
function createDoor() {
  let refusal: Refusal | undefined;
  const sockets: WebSocket[] = [];
  class PageSocket extends WebSocket {
    constructor(url: string, protocol?: string) {
      super(url, protocol, { origin: `https://${refusal === 'origin' ? 'other' : 'app'}.example` });
      sockets.push(this);
    }
  }

  function authorize(): boolean {
    if (refusal === 'outage') throw new Error('The login service is down');
    const isAdmitted = refusal === undefined;
    if (refusal === 'stale token') refusal = undefined;
    return isAdmitted;
  }

  function refuse(next: Refusal | undefined): void {
    refusal = next;
    if (next) sockets.at(-1)?.terminate();
  }

  const options = { origins: ['https://app.example'], authorize, onError: () => undefined };
  return { options, sockets, refuse, page: { WebSocket: PageSocket, token: () => 'ada' } };
}

type Door = ReturnType<typeof createDoor>;

async function joinSignaling({ onTestFinished }: TestContext, door: Door, options = {}) {
  const server = createSignalingServer({ ...door.options, iceServers: [] });
  const { port } = await server.listen();
  onTestFinished(() => server.close({ spreadMs: 0 }));

  const signaling = `ws://127.0.0.1:${port}/v1`;
  const transport = webrtc({ signaling, secret: 'none', rtc, ...door.page, ...options });
  const node = await join({ cluster: 'job', transport });
  onTestFinished(() => node.leave());
  return node;
}

async function joinServer(context: TestContext, door: Door) {
  const definition = { initial: [] as string[], actions };
  const directory = createFolder(context);
  const rooms = createRoomServer({ ...definition, ...door.options, directory });
  context.onTestFinished(() => rooms.close());
  const { url: server } = await rooms.listen();

  const device = { id: 'phone', store: memoryStore() };
  const room = await joinRoom({ ...definition, ...device, ...door.page, cluster: 'job', server });
  context.onTestFinished(() => room.leave());
  return room.node;
}

function startJob(node: DoyenNode) {
  const job = { isRunning: false, stops: [] as string[] };
  node.addEventListener('fault', () => undefined);
  void node.leadership.lead(({ signal }) => {
    job.isRunning = true;
    signal.onabort = () => {
      job.isRunning = false;
      job.stops.push(signal.reason.code);
    };
  });
  return job;
}

const SERVERS = { signaling: joinSignaling, "a room's server": joinServer };

for (const [name, enter] of Object.entries(SERVERS)) {
  test.concurrent(`J8: a login that ${name} denies stops the job until it is admitted`, async (context) => {
    const { expect } = context;
    const door = createDoor();
    const node = await enter(context, door);
    const job = startJob(node);
    await expect.poll(() => job.isRunning, SOON).toBe(true);

    door.refuse('login');
    await expect.poll(() => job.stops, SOON).toEqual(['access-denied']);
    expect([node.state, job.isRunning]).toEqual(['isolated', false]);

    door.refuse(undefined);
    await expect.poll(() => [node.state, job.isRunning], SOON).toEqual(['joined', true]);
  });

  for (const refusal of ['origin', 'outage', 'stale token'] as const) {
    test.concurrent(`J8a: the refusal '${refusal}' from ${name} stops no job`, async (context) => {
      const door = createDoor();
      await expectNoStop(context, door, await enter(context, door), refusal);
    });
  }
}

test.concurrent('J8a: neither does a denial from signaling of a member without a token', async (context) => {
  const door = createDoor();
  await expectNoStop(
    context,
    door,
    await joinSignaling(context, door, { token: undefined }),
    'login',
  );
});

async function expectNoStop(
  { expect }: TestContext,
  door: Door,
  node: DoyenNode,
  refusal: Refusal,
) {
  const job = startJob(node);
  await expect.poll(() => job.isRunning, SOON).toBe(true);

  door.refuse(refusal);
  await expect.poll(() => door.sockets.length, SOON).toBeGreaterThanOrEqual(3);
  await sleep(500);
  expect(job.stops).not.toContain('access-denied');
  await expect.poll(() => job.isRunning, SOON).toBe(true);
}
