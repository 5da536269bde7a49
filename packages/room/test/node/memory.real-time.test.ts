// A server with a small heap, whose visitors fill more rooms than it can hold.
import { fork } from 'node:child_process';
import { once, setMaxListeners } from 'node:events';
import path from 'node:path';
import { build } from 'esbuild';
import { expect, type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { joinRoom } from '../../src/index.ts';
import { createFolder } from '../server/site.ts';
import { FOR_NODE } from './process.ts';

const SOON = { timeout: 60_000, interval: 200 };
const SERVER = `
  import { createRoomServer } from '@doyen/room/node';
  import { heapBytes } from '../../../../test-support/heap.mjs';
  const errors = new Set();
  const rooms = createRoomServer({
    initial: [],
    actions: { add: (list, item) => void list.push(item), clear: (list) => void list.splice(0) },
    directory: process.env.DIRECTORY,
    authorize: () => true,
    onError: ({ code }, { cluster }) => errors.add(code + ' in ' + cluster.split(' ')[0]),
  });
  process.on('disconnect', () => process.exit());
  process.on('message', () => process.send({ errors: [...errors], bytes: heapBytes().bytes }));
  process.send((await rooms.listen()).url);`;

async function startServer(context: TestContext, folder: string, heapMb: number) {
  const outfile = path.join(folder, 'server.mjs');
  const stdin = { contents: SERVER, resolveDir: import.meta.dirname };
  await build({ ...FOR_NODE, stdin, outfile });
  const execArgv = [`--max-old-space-size=${heapMb}`];
  const child = fork(outfile, { env: { DIRECTORY: path.join(folder, 'rooms') }, execArgv });
  const exited = once(child, 'exit');
  const stop = async () => void (await Promise.all([child.kill('SIGKILL'), exited]));
  context.onTestFinished(stop);
  const [server] = await once(child, 'message');

  const leaving = new AbortController();
  setMaxListeners(100, leaving.signal);
  context.onTestFinished(() => leaving.abort());
  const actions = {
    add: (list: unknown[], item: unknown) => void list.push(item),
    clear: (list: unknown[]) => void list.splice(0),
  };
  return {
    stop: () => Promise.all([leaving.abort(), stop()]),
    async inspect(): Promise<{ errors: string[]; bytes: number }> {
      child.send('inspect');
      return (await once(child, 'message'))[0];
    },
    async visit(cluster: string) {
      const access = { cluster, server, WebSocket, signal: leaving.signal };
      const room = await joinRoom({ initial: [] as unknown[], actions, persist: false, ...access });
      // A closed room is an outage to its pages, which would log that.
      room.node.addEventListener('fault', () => undefined);
      return room;
    },
  };
}

const listOf = <T>(length: number, create: (at: number) => T) =>
  Array.from({ length }, (_, at) => create(at));
const FINAL = { final: true };

test('R42: a room takes little more than its parsed state, and releases it', async (context) => {
  const folder = createFolder(context);
  const points = listOf(100_000, (at) => [100 + (at % 899), 100]);
  // That is what `JSON.parse()` needs for them.
  const limit = 2.5 * 72 * points.length;

  const first = await startServer(context, folder, 512);
  const [kept, cleared] = [await first.visit('kept'), await first.visit('cleared')];
  const { bytes: empty } = await first.inspect();
  const growthOf = (server: typeof first) => async () => (await server.inspect()).bytes - empty;
  await cleared.actions.add(points, FINAL);
  await expect.poll(growthOf(first), SOON).toBeLessThan(limit);
  await cleared.actions.clear(undefined, FINAL);
  await expect.poll(growthOf(first), SOON).toBeLessThan(limit / 3);
  await kept.actions.add(points, FINAL);
  await first.stop();

  const second = await startServer(context, folder, 512);
  expect((await second.visit('kept')).value).toEqual([points]);
  await expect.poll(growthOf(second), SOON).toBeLessThan(limit);
}, 120_000);

test('D52: heavy rooms are closed, others carry on, and nothing confirmed is lost', async (context) => {
  const folder = createFolder(context);
  const small = await startServer(context, folder, 128);
  const ordinary = await small.visit('ordinary');

  // One call at a time, or a slow machine would look like an outage to the pages.
  const arrays = listOf(100_000, () => []);
  const confirmed: number[] = [];
  let roomCount = 0;
  while ((await small.inspect()).errors.length === 0) {
    const at = roomCount++;
    const room = await small.visit(`heavy ${at}`);
    // The call of a room that is closed may reject.
    const [{ status }] = await Promise.allSettled([room.actions.add(arrays, FINAL)]);
    if (status === 'fulfilled') confirmed.push(at);
  }
  await ordinary.actions.add('after', FINAL);
  expect((await small.inspect()).errors).toEqual(['out-of-memory in heavy']);
  expect(confirmed.length).toBeGreaterThan(3);
  await small.stop();

  // All of them return at once, to a server that has less memory.
  const restarted = await startServer(context, folder, 80);
  void Promise.allSettled(listOf(roomCount, (at) => restarted.visit(`heavy ${at}`)));
  const errors = async () => (await restarted.inspect()).errors;
  await expect.poll(errors, SOON).toEqual(['out-of-memory in heavy']);
  expect((await restarted.visit('ordinary')).value).toEqual(['after']);
  await restarted.stop();

  const large = await startServer(context, folder, 1024);
  for (const at of confirmed) expect((await large.visit(`heavy ${at}`)).value).toHaveLength(1);
}, 240_000);
