import { once } from 'node:events';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { SERVER_ID } from '@doyen/core/internal';
import { ForwardedSocket } from '@doyen/core/internal/network';
import { websocket } from '@doyen/core/websocket';
import { expect, type TestContext, test, vi } from 'vitest';
import { FairScheduler } from '../../src/node/fair-scheduler.ts';
import { createRoomServer } from '../../src/node/index.ts';
import { createFolder, knock, SOON, visitorsOf } from '../server/site.ts';

const range = (length: number) => Array.from({ length }, (_, at) => at);

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** A server in this process. `onAdd` runs inside the action. */
async function startServer(context: TestContext, onAdd: (item: string) => void = () => undefined) {
  const onError = vi.fn();
  const rooms = createRoomServer({
    initial: [] as string[],
    actions: { add: (_, item: string) => onAdd(item) },
    authorize: ({ token = '' }) => ({ user: token }),
    directory: createFolder(context),
    onError,
  });
  context.onTestFinished(() => rooms.close());
  return { ...visitorsOf((await rooms.listen()).port, context), onError };
}

test("D46: a call does not wait for another user's slow calls in eight rooms", async (context) => {
  const ran: string[] = [];
  const site = await startServer(context, (item) => {
    ran.push(item);
    if (item === 'slow') block(150);
    if (ran.length === 1) calls.push(ann.actions.add('quick'));
  });
  const ann = await site.visit('ann');
  const visit = (at: number) => site.visit('eve', { cluster: `room${at}`, persist: false });
  const rooms = await Promise.all(range(8).map(visit));
  const calls: Promise<unknown>[] = rooms.map((room) => room.actions.add('slow'));
  await Promise.all(calls);
  await calls.at(-1);
  // Ann's page shares this process, so it cannot send its call until the first slow one has ended.
  expect(ran.indexOf('quick')).toBeLessThanOrEqual(3);
  expect(ran).toHaveLength(9);
});

test("D46: a user's messages keep their order, and a flood of them yields to another user", async () => {
  const scheduler = new FairScheduler();
  const [flooded, other] = [scheduler.addRoom(), scheduler.addRoom()];
  const handled: unknown[] = [];
  for (const at of range(100))
    flooded.receive('eve', async () => {
      await Promise.resolve();
      block(1);
      handled.push(at);
    });
  other.receive('ann', () => handled.push('ann'));
  await expect.poll(() => handled, SOON).toHaveLength(101);
  expect(handled.indexOf('ann')).toBeLessThanOrEqual(6);
  expect(handled.filter((each) => each !== 'ann')).toEqual(range(100));
});

test("D46: a room's task does not wait behind a member who floods another room", async () => {
  const scheduler = new FairScheduler();
  const [flooded, shared] = [scheduler.addRoom(), scheduler.addRoom()];
  const handled: string[] = [];
  shared.receive('eve', () => shared.schedule(() => handled.push('task')));
  for (const _ of range(20))
    flooded.receive('eve', () => {
      block(6);
      handled.push('flood');
    });
  await nextIteration();
  shared.receive('ann', () => undefined);
  await expect.poll(() => handled, SOON).toHaveLength(21);
  expect(handled.indexOf('task')).toBeLessThan(5);
});

test('D7e: a flood of WebSocket pongs ends its connection, even before a ticket', async (context) => {
  const site = await startServer(context);
  const { socket, code } = await site.intrude([]);
  socket.ping();
  await once(socket, 'pong');
  for (const _ of range(1000)) socket.pong();
  expect(await code).toBe(4429);
});

test('D7e: floods on refused sockets are reported at a bounded rate', async (context) => {
  const site = await startServer(context);
  const ann = await site.visit('ann');
  for (const _ of range(20)) {
    const { socket, code } = await site.intrude([]);
    Object(socket)._socket.write('828000000000'.repeat(10_000), 'hex');
    expect(await code).toBe(4400);
  }

  await ann.actions.add('milk', { final: true });
  expect(site.onError.mock.calls.join()).toMatch(/"127.0.0.1".*flood/);
  expect(site.onError).toHaveBeenCalledOnce();
});

test('D7d: thousands of tiny messages in one read are not all queued', async (context) => {
  const site = await startServer(context);
  const { socket, code } = await knock(site, { token: 'eve', user: 'eve' });
  // One write makes them arrive together. Each is a masked text frame of one byte (RFC 6455).
  Object(socket)._socket.write(Buffer.from('81810000000078'.repeat(3000), 'hex'));
  expect(await code).toBe(4429);
});

test("D33: the server's log names the user whose message it has dropped", async (context) => {
  const site = await startServer(context);
  const { socket, code } = await knock(site, { token: 'eve', user: 'eve' });
  socket.send(new Uint8Array(100_000));
  await code;
  expect(site.onError.mock.calls.join()).toMatch(/from user eve: "a frame is too large"/);
});

test('D7c: visitors who never read share one limit, and one who reads is still served', async (context) => {
  const transport = websocket({ secret: 'none' });
  const peers: string[] = [];
  const handler = { linkUp: (peer: string) => peers.push(peer), discovery: vi.fn() };
  const own = { cluster: 'list', id: SERVER_ID, instance: 'server' };
  transport.start(handler as never, { ...own, signal: new AbortController().signal });
  context.onTestFinished(() => transport.close());
  for (const at of range(32)) {
    const socket = new ForwardedSocket({
      send: vi.fn(),
      close: vi.fn(),
      getBufferedAmount: () => 100_000,
    });
    transport.accept(socket);
    socket.onMessage(JSON.stringify({ v: 1, cluster: 'list', id: `${at}`, instance: `${at}` }));
  }
  const megabyte = new Uint8Array(1024 * 1024);
  const [reader = '', ...hoarders] = peers;
  const results = hoarders.flatMap((peer) =>
    range(16).map(() => transport.send(peer, megabyte, 'data')),
  );
  expect(results.filter((result) => result !== 'dropped').length).toBeLessThanOrEqual(64);
  expect(transport.send(reader, megabyte, 'data')).toBe('queued');
});
