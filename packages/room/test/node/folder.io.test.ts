import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { roomIdOf } from '@doyen/core/websocket';
import { type TestContext, test, vi } from 'vitest';
import { FolderStorage } from '../../src/node/folder.ts';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, createFolder, SOON, visitorsOf } from '../server/site.ts';
import { prepareProgram } from './process.ts';
import { takeTickets } from './tickets.ts';

const startProgram = await prepareProgram();

function setUp(context: TestContext) {
  const DIRECTORY = createFolder(context);
  async function start(port = 0) {
    const server = await startProgram(port, { DIRECTORY });
    context.onTestFinished(async () => void (await server.kill()));
    return { ...server, ...visitorsOf(server.port, context) };
  }
  return { start, directory: DIRECTORY };
}

test.concurrent('D40: a kill -9 loses no confirmed call, and the next process starts by itself', async (context) => {
  const { start } = setUp(context);
  const first = await start();
  const tickets = await takeTickets(first, context);
  await first.kill();
  await start(first.port);
  await tickets.check();
});

test.concurrent('D40: a process that wakes to find its lock taken confirms nothing more', async (context) => {
  const { expect } = context;
  const { start } = setUp(context);
  const first = await start();
  const ann = await first.visit('ann');
  await ann.actions.add('ann');
  first.freeze();
  const second = await start();
  const bob = await second.visit('bob');
  await bob.actions.add('bob');
  const late = ann.actions.add('late', { final: true });
  first.resume();
  await expect(late).rejects.toMatchObject({ code: 'interrupted' });
  await expect
    .poll(() => first.ask('errors'), SOON)
    .toContainEqual(expect.stringContaining('has lost its lock'));
  await first.stop();
  await bob.actions.add('after');
  expect([bob.value, await second.ask('errors')]).toEqual([['ann', 'bob', 'after'], []]);
});

test.concurrent('D40: a second server waits 15 s, and then names the folder and the remedy', async (context) => {
  const { expect } = context;
  const { start, directory } = setUp(context);
  await start();
  const second = createRoomServer({ initial: {}, actions: {}, authorize: () => true, directory });
  context.onTestFinished(() => second.close());
  const startedAt = performance.now();
  await expect(second.listen()).rejects.toThrow(
    `another process has been using ${directory} for 15 s. Stop it first, or pass a database`,
  );
  expect(performance.now() - startedAt).toBeGreaterThan(15_000);
});

test.concurrent('D40: files that are not claims, such as those of an earlier lock, keep nobody out', async (context) => {
  const { start, directory } = setUp(context);
  mkdirSync(path.join(directory, 'lock'));
  writeFileSync(path.join(directory, 'lock/.DS_Store'), '');
  writeFileSync(path.join(directory, 'owner'), crypto.randomUUID());

  const ann = await (await start()).visit('ann');
  context.expect(await ann.actions.add('ann', { final: true })).toBe(1);
  context.expect(readdirSync(path.join(directory, 'lock'))).toContain('.DS_Store');
});

test.concurrent("D5: one room's damaged file closes only that room, and is left untouched", async (context) => {
  const { expect } = context;
  const { start, directory } = setUp(context);
  const first = await start();
  const ann = await first.visit('ann');
  for (const item of ['one', 'two', 'three']) await ann.actions.add(item);
  await ann.node.leave();
  await first.stop();
  const folder = path.join(directory, roomIdOf('list'));
  const file = path.join(folder, String(readdirSync(folder).find((name) => /journal$/.test(name))));
  const damaged = readFileSync(file, 'utf8').replace('one', 'eno');
  writeFileSync(file, damaged);
  const second = await start();
  const waiting = new AbortController();
  const refused = second.visit('bob', { signal: waiting.signal }).catch(() => 'never shown');
  await expect.poll(() => second.ask('errors'), SOON).toContain('storage-corrupt');
  await (await second.visit('cat', { cluster: 'other' })).actions.add('fine', { final: true });
  await sleep(500);
  waiting.abort();
  expect([await refused, readFileSync(file, 'utf8')]).toEqual(['never shown', damaged]);
});

test.concurrent("D6b: a damaged room's advice restores it from a page that is waiting", async (context) => {
  const { expect } = context;
  const directory = createFolder(context);
  const roomId = roomIdOf('list');
  const options = { initial: [] as string[], actions, directory };
  const first = createRoomServer({ ...options, authorize: () => true });
  const { port } = await first.listen();
  const { join, visit } = visitorsOf(port, context);
  const ann = await visit('ann');
  for (const item of ['one', 'two', 'three']) await ann.actions.add(item, { final: true });
  await ann.node.leave();
  await first.close();
  const folder = path.join(directory, roomId);
  const file = path.join(folder, String(readdirSync(folder).find((name) => /journal$/.test(name))));
  writeFileSync(file, readFileSync(file, 'utf8').replace('one', 'eno'));

  const errors: string[] = [];
  let repair: Promise<void> | undefined;
  const second = createRoomServer({
    ...options,
    onError: (error) => void errors.push(String(error)),
    authorize() {
      // Repair it while the page's next attempt has been admitted, and the room is being read.
      if (errors.length === 0) return true;
      setImmediate(() => (repair ??= second.deleteRoom(roomId, { refill: true })));
      return true;
    },
  });
  context.onTestFinished(() => second.close());
  await second.listen({ port });
  const returned = await join('ann');
  context.onTestFinished(() => returned.leave());

  await expect
    .poll(async () => repair?.then(() => second.read(roomId)), SOON)
    .toMatchObject({ value: ['one', 'two', 'three'] });
  expect(errors[0]).toContain('deleteRoom(roomId, { refill: true })');
});

test.concurrent('D40: a room is released only after its last write, and takes no other', async (context) => {
  const { expect } = context;
  const user = { operation: 'createRoomServer()', isClosing: vi.fn(), onError: vi.fn() } as const;
  const storage = new FolderStorage(createFolder(context), user);
  context.onTestFinished(() => storage.close());
  const request = { cluster: 'list', deadline: { timeoutMs: 5000 }, onLost: vi.fn() };
  const ownership = await storage.acquire(roomIdOf('list'), request);
  const journal = ownership.store.journal('key');
  const writing = journal.append('last');
  await ownership.release();
  expect(await Promise.race([writing, sleep(0)])).toEqual(['last']);
  await expect(journal.append('late')).rejects.toThrow('given up');
});
