// A server with a small heap, whose visitors fill more rooms than it can hold.
import { fork } from 'node:child_process';
import { once, setMaxListeners } from 'node:events';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { expect, type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { joinRoom } from '../../src/index.ts';
import { createFolder } from '../server/site.ts';
import { FOR_NODE } from './process.ts';

const SOON = { timeout: 60_000, interval: 200 };
const SERVER = `
  import { inspect } from 'node:util';
  import { createRoomServer } from '@doyen/room/node';
  import { heapBytes } from '../../../../test-support/heap.mjs';
  const errors = new Set();
  const allocate = (mb) => Array.from({ length: mb * 16 }, () => new Array(8192).fill(0));
  globalThis.held = allocate(process.env.HELD_MB);
  // On a timer, this would take all of a slow machine's time.
  const litter = () => void allocate(process.env.GARBAGE_MB);
  const rooms = createRoomServer({
    initial: [],
    actions: {
      add: (list, item) => void list.push(item),
      clear: (list) => void list.splice(0),
      remind: (_, ms, call) => void call.after(ms, 'add', 'reminder'),
    },
    directory: process.env.DIRECTORY,
    authorize({ token }) {
      litter();
      return token ? { user: token } : true;
    },
    onChange: litter,
    onError(error, { cluster }) {
      // A busy machine can pause this process for seconds, which says nothing about its memory.
      if (error.code === 'leader-stalled') return;
      const detail = error.code === 'out-of-memory' ? '' : ': ' + inspect(error);
      errors.add(error.code + ' in ' + cluster.split(' ')[0] + detail);
    },
  });
  process.on('disconnect', () => process.exit());
  process.on('message', (type) =>
    process.send({ errors: [...errors], bytes: type === 'inspect' && heapBytes().bytes }),
  );
  process.send((await rooms.listen()).url);`;

/** @param application - What it holds beside its rooms, and discards at each login and change. */
async function startServer(
  context: TestContext,
  folder: string,
  heapMb: number,
  application = { HELD_MB: '0', GARBAGE_MB: '0' },
) {
  const outfile = path.join(folder, 'server.mjs');
  const stdin = { contents: SERVER, resolveDir: import.meta.dirname };
  await build({ ...FOR_NODE, stdin, outfile });
  const execArgv = [`--max-old-space-size=${heapMb}`];
  const env = { ...application, DIRECTORY: path.join(folder, 'rooms') };
  const child = fork(outfile, { env, execArgv });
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
    remind: (_: unknown[], ms: number, call) => void call.after(ms, 'add', 'reminder'),
  };
  return {
    stop: () => Promise.all([leaving.abort(), stop()]),
    async inspect(): Promise<{ errors: string[]; bytes: number }> {
      child.send('inspect');
      return (await once(child, 'message'))[0];
    },
    /** Unlike `inspect()`, this leaves the garbage alone. */
    async errors(): Promise<string[]> {
      child.send('errors');
      const died = exited.then(() => Promise.reject(new Error('The server has died')));
      return (await Promise.race([once(child, 'message'), died]))[0].errors;
    },
    async visit(cluster: string, user?: string) {
      const login = user && { user, token: () => user };
      const access = { cluster, server, WebSocket, signal: leaving.signal, ...login };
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

test('D52: a full server closes empty rooms, whose notes and timers are kept', async (context) => {
  const server = await startServer(context, createFolder(context), 96);
  const people = await Promise.all(['ann', 'bob', 'cy'].map((user) => server.visit('board', user)));
  await people[0].actions.add('x'.repeat(900_000), FINAL);

  const note = 'x'.repeat(500_000);
  const dueAt = performance.now() + 40_000;
  const names = listOf(40, (at) => `note ${at}`);
  for (const name of names) {
    const room = await server.visit(name, name);
    await room.actions.add(note, FINAL);
    await room.actions.remind(Math.max(0, dueAt - performance.now()), FINAL);
    await room.leave();
  }
  expect(await server.errors()).toEqual(['out-of-memory in note']);
  for (const room of people) await room.actions.add('still here', FINAL);

  await sleep(dueAt - performance.now());
  for (const name of names) {
    const room = await server.visit(name, name);
    await room.actions.add('back', FINAL);
    await expect.poll(() => room.value.slice(1).sort(), SOON).toEqual(['back', 'reminder']);
    expect(room.value[0] === note).toBe(true);
    await room.leave();
  }
  expect(await server.errors()).toEqual(['out-of-memory in note']);
}, 240_000);

/** Saves and leaves rooms of about 1.5 MB each, which their timers keep open. */
async function fill(server: Awaited<ReturnType<typeof startServer>>, roomCount: number) {
  const arrays = listOf(15_000, () => []);
  for (let at = 0; at < roomCount; at += 1) {
    const room = await server.visit(`note ${at}`, `user ${at}`);
    await room.actions.add(arrays, FINAL);
    await room.actions.remind(600_000, FINAL);
    await room.leave();
  }
}

test('D52b: a server survives beside an application that holds half of the heap', async (context) => {
  const application = { HELD_MB: '64', GARBAGE_MB: '0' };
  const server = await startServer(context, createFolder(context), 128, application);
  await fill(server, 36);
  expect(await server.errors()).toEqual(['out-of-memory in note']);
}, 240_000);

test("D52b: an application's garbage closes no room", async (context) => {
  const application = { HELD_MB: '0', GARBAGE_MB: '24' };
  const server = await startServer(context, createFolder(context), 128, application);
  await fill(server, 26);
  expect(await server.errors()).toEqual([]);
}, 240_000);
