import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { Page, WebSocketRoute } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { startPostgres } from '../../../test-support/brokers/postgres.mjs';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { root } from '../../../test-support/programs/workspace.mjs';
import { PATIENTLY } from '../../common/tabs.ts';
import { definition as canvas } from '../../react-flow/definition.ts';
import { forgePresence, MALFORMED_PRESENCES, roomOf } from '../../react-flow/test/modified-page.ts';
import { definition } from '../definition.ts';
import { buildExample } from './build.ts';

const GONE = 'This board has been deleted, or is not shared with you';
/** A test starts the example up to three times. */
const SLOW = { timeout: 300_000 };

/** Compiles everything at each start, so only the first test uses it. */
const DEV_SERVER = 'examples/express-rooms/start.mjs';
const builtServer = await buildExample();

let browser: DiskProfiles;
beforeAll(async () => {
  browser = new DiskProfiles();
});
afterAll(() => browser?.close());

/**
 * Creates a data folder inside the repository, where the default one is too. Vite could serve it
 * from there, so a test can check that it does not.
 */
function createDataFolder(): string {
  mkdirSync(path.join(root, '.temp'), { recursive: true });
  const folder = mkdtempSync(path.join(root, '.temp/boards-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function start(variables: Record<string, string>, script = builtServer) {
  const child = spawn(process.execPath, [script], {
    cwd: root,
    env: { ...process.env, NODE_ENV: 'development', DATABASE_URL: '', PORT: '0', ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const errors: string[] = [];
  child.stderr.on('data', (chunk) => errors.push(String(chunk)));
  onTestFailed(() => console.error(errors.join('')));
  const exited = once(child, 'exit');
  const stop = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return exited;
  };
  onTestFinished(async () => void (await stop('SIGKILL')));
  for await (const line of createInterface(child.stdout))
    if (line.trim().startsWith('http://')) return { origin: new URL(line).origin, stop, errors };
  throw new Error('The example exited before it printed its address.');
}

async function startDatabase() {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.close());
  const DATABASE_URL = await postgres.createDatabase();
  const run = (client: string, args: string[] = [], input?: string) =>
    postgres.run(client, [...args, DATABASE_URL], input);
  return { DATABASE_URL, run };
}

/** Opens a blank page on a new device. */
async function openDevice(baseURL: string): Promise<Page> {
  const context = await browser.newContext({ baseURL });
  onTestFinished(() => context.close());
  return context.newPage();
}

async function logIn(origin: string, user: string): Promise<Page> {
  const page = await openDevice(origin);
  await page.request.post('/api/session', { data: { user } });
  return page;
}

const shows = (page: Page, text: string) =>
  expect.poll(() => page.textContent('body'), PATIENTLY).toContain(text);
const click = (page: Page, name: string) => page.getByRole('button', { name }).click();

function changeTitle(page: Page, title: string) {
  page.once('dialog', (dialog) => dialog.accept(title));
  return click(page, 'Edit title');
}

/** Creates a board that Bob can view, and returns its path. */
async function createBoard(owner: Page, title: string): Promise<string> {
  const { id } = await (await owner.request.post('/api/boards', { data: { title } })).json();
  await owner.request.post(`/api/boards/${id}/viewers`, { data: { user: 'Bob' } });
  return `/boards/${id}`;
}

/** Returns each card's title and position. */
const layoutOf = (page: Page) =>
  page
    .locator('.react-flow__node')
    .evaluateAll((all) => all.map((card) => `${card.textContent} ${card.style.transform}`).sort());

/** Lets a test take a page offline, including the sockets that it already has. */
async function controlNetwork(page: Page) {
  const sockets: WebSocketRoute[] = [];
  let isOffline = false;
  await page.routeWebSocket(/./, (socket) => {
    if (isOffline) void socket.close();
    else sockets.push(socket, socket.connectToServer());
  });
  return {
    async disconnect() {
      isOffline = true;
      await Promise.all(sockets.map((socket) => socket.close()));
      await page.context().setOffline(true);
    },
    async reconnect() {
      isOffline = false;
      await page.context().setOffline(false);
    },
  };
}

/** Returns a handle to the list of the page's `rollback` events from now on. */
async function watchRollbacks(page: Page) {
  return (await roomOf(page)).evaluateHandle((room) => {
    const events: unknown[] = [];
    room.addEventListener('rollback', ({ calls }) => events.push(calls));
    return events;
  });
}

/** Polls the number of rooms that the device has saved in IndexedDB. */
function copiesOn(page: Page) {
  const count = async () => {
    const databases = await page.evaluate(() => indexedDB.databases());
    return databases.filter(({ name = '' }) => /\/copies\/\d+\./.test(name)).length;
  };
  return expect.poll(count, PATIENTLY);
}

/** Adds a card as a modified page would, whose actions check no role. Returns the error. */
function forgeCall(page: Page, cluster: string, user: string, token?: string) {
  // A string, because Vitest rewrites import(). It names the prebundled package, since importing
  // the sources would make Vite discover their dependencies, and reload the page.
  return page.evaluate(`(async () => {
    const { joinRoom } = await import('/@id/@doyen/room');
    const { definition } = await import('/@fs${root}/examples/react-flow/definition.ts');
    const { token, ...options } = ${JSON.stringify({ cluster, user, token, persist: false })};
    const server = 'ws://' + location.host + '/rooms';
    const room = await joinRoom({ ...definition, ...options, server, ...(token && { token: () => token }) });
    const card = { title: 'Forged', position: { x: 0, y: 0 } };
    await room.actions.add(card, { final: true }).finally(() => room.leave());
  })().catch((error) => error.code ?? error.message)`);
}

it('shares, keeps and deletes a board without a database', SLOW, async () => {
  const DATA_DIR = createDataFolder();
  const { origin, stop } = await start({ DATA_DIR }, DEV_SERVER);

  // Ada logs in, creates a board and shares it. Vite's socket works beside the rooms.
  const ada = await openDevice(origin);
  const logs: string[] = [];
  ada.on('console', (message) => logs.push(message.text()));
  await ada.goto('/');
  await expect.poll(() => logs, PATIENTLY).toContain('[vite] connected.');
  await click(ada, 'Ada');
  await ada.getByLabel('Title').fill('Plan');
  await click(ada, 'Create a board');
  await click(ada, 'Share with Bob');
  await shows(ada, 'Bob can view');
  const cookies = await ada.context().cookies();
  expect(cookies[0]).toMatchObject({ httpOnly: true, sameSite: 'Lax' });
  const link = String(await ada.getByRole('link', { name: 'Plan' }).getAttribute('href'));
  const id = path.basename(link);
  await ada.goto(link);

  // Bob's list follows the title.
  const bob = await logIn(origin, 'Bob');
  await bob.goto('/');
  await shows(bob, 'Plan');
  await changeTitle(ada, 'Roadmap');
  await shows(bob, 'Roadmap');

  // A viewer cannot edit, even with a modified page.
  expect(await forgeCall(bob, id, 'Bob')).toBe('You can only view this board');
  expect(await forgeCall(bob, id, 'Ada')).toBe('access-denied');
  expect(await forgeCall(bob, id, 'backend', 'a guess')).toBe('access-denied');
  const data = { user: 'Eve', title: 'Forged' };
  expect((await bob.request.post(`/api${link}/viewers`, { data })).status()).toBe(403);
  expect((await bob.request.post(`/api${link}/cards`, { data })).status()).toBe(403);
  expect((await bob.request.delete(`/api${link}`)).status()).toBe(403);

  // He sees what the owner and the backend add.
  await bob.goto(link);
  await shows(bob, 'Pitch the idea');
  expect(await bob.getByRole('button', { name: /Add|Edit/ }).count()).toBe(0);
  expect(await bob.locator('.react-flow__node.draggable').count()).toBe(0);
  await click(ada, 'Add a card');
  await shows(bob, 'New card');
  await click(ada, 'Add from the backend');
  await shows(bob, 'From the backend');
  await copiesOn(bob).toBe(1);
  await bob.goto('about:blank');

  // A user who is not a member is denied, both with her own login and with a forged cookie.
  const eve = await logIn(origin, 'Eve');
  await eve.goto(link);
  await shows(eve, GONE);
  expect(await forgeCall(eve, id, 'Eve')).toBe('access-denied');
  const value = btoa(JSON.stringify({ user: 'Ada', expiresAt: Date.now() + 3_600_000 }));
  await eve.context().addCookies([{ name: 'boards', value, url: origin }]);
  expect(await forgeCall(eve, id, 'Ada')).toBe('access-denied');
  expect((await eve.request.get('/api/boards')).status()).toBe(401);
  expect((await eve.request.get(`/@fs${DATA_DIR}/secret`)).status()).toBe(403);
  await eve.close();

  // The board and the login survive a restart. No device with a copy is there to restore it.
  await ada.goto('about:blank');
  expect(await stop('SIGTERM')).toEqual([0, null]);
  await start({ DATA_DIR, PORT: new URL(origin).port });
  const laptop = await openDevice(origin);
  await laptop.context().addCookies(cookies);
  await laptop.goto(link);
  await shows(laptop, 'From the backend');
  await copiesOn(laptop).toBe(1);

  const storedRooms = () =>
    readdirSync(path.join(DATA_DIR, 'rooms')).filter((name) => /^[\w-]{16,}$/.test(name));
  expect(storedRooms()).toHaveLength(1);

  // A list that fails to load deletes no copies. The request keeps failing, so this page can learn
  // of the deletion only from the `removed` error.
  await laptop.route('**/api/boards', (route) => route.fulfill({ status: 500 }));
  await shows(laptop, 'Could not load your boards');
  await copiesOn(laptop).toBe(1);
  await ada.goto('/');
  ada.once('dialog', (dialog) => dialog.accept());
  await click(ada, 'Delete');
  await shows(laptop, GONE);
  await copiesOn(laptop).toBe(0);

  // Bob's device was closed at the time. It has the board until it has loaded the list.
  await bob.goto('/api/boards');
  await copiesOn(bob).toBe(1);
  await bob.goto('/');
  await shows(bob, 'You have no boards yet');
  await copiesOn(bob).toBe(0);
  await expect.poll(storedRooms, PATIENTLY).toEqual([]);
});

it("survives a viewer's presence of any shape, and ignores his drags", SLOW, async () => {
  const { origin } = await start({ DATA_DIR: createDataFolder() });
  const [ada, bob] = [await logIn(origin, 'Ada'), await logIn(origin, 'Bob')];
  const link = await createBoard(ada, 'Plan');
  await Promise.all([ada.goto(link), bob.goto(link)]);
  await shows(ada, 'Pitch the idea');
  const before = await layoutOf(ada);

  for (const value of MALFORMED_PRESENCES) {
    await forgePresence(value, { from: bob, to: ada });
    expect(await layoutOf(ada)).toEqual(before);
    expect(await ada.locator('.cursor').count()).toBe(0);
  }

  // A well-formed drag moves nothing either, even if Bob's frames name the owner as their user.
  await bob.evaluate(() => {
    const { stringify } = JSON;
    JSON.stringify = (value, ...rest: []) => {
      const json = stringify(value, ...rest);
      return value?.type === 'frame' ? json.replace('"Bob"', '"Ada"') : json;
    };
  });
  const dragging = { name: {}, cursor: { x: 20, y: 60 }, drag: { idea: { x: 5000, y: 0 } } };
  await forgePresence(dragging, { from: bob, to: ada });
  expect(await ada.textContent('.cursor')).toBe('Anonymous');
  expect(await layoutOf(ada)).toEqual(before);
});

it('runs two instances on PostgreSQL, and forgets copies at logout', SLOW, async () => {
  const { DATABASE_URL } = await startDatabase();
  const DATA_DIR = createDataFolder();
  const variables = { DATA_DIR, DATABASE_URL, SECRET: 'shared' };
  const first = await start(variables);
  const second = await start(variables);

  // Cookies are not specific to a port, so both instances get this one.
  const ada = await logIn(second.origin, 'Ada');
  const api = `${first.origin}/api/boards`;
  const { id } = await (await ada.request.post(api, { data: { title: 'Plan' } })).json();
  await ada.goto(`/boards/${id}`);
  await changeTitle(ada, 'Roadmap');
  await ada.request.post(`${api}/${id}/cards`, { data: { title: 'From the other instance' } });
  await shows(ada, 'From the other instance');
  const listed = async () => (await (await ada.request.get(api)).json()).boards;
  await expect.poll(listed, PATIENTLY).toMatchObject([{ title: 'Roadmap', members: ['Ada'] }]);
  expect(readdirSync(DATA_DIR)).toEqual([]);

  await copiesOn(ada).toBe(1);
  await click(ada, 'Log out');
  await ada.waitForURL('/');
  await shows(ada, 'Who are you?');
  await copiesOn(ada).toBe(0);

  await ada.request.post('/api/session', { data: { user: 'Ada' } });
  expect((await ada.request.delete(`${api}/${id}`)).status()).toBe(204);
  expect(await listed()).toEqual([]);
});

it('D49: moves from files to two instances while a device is offline', SLOW, async () => {
  const DATA_DIR = createDataFolder();
  const [{ origin, stop }, { DATABASE_URL }] = await Promise.all([
    start({ DATA_DIR }),
    startDatabase(),
  ]);
  const ada = await logIn(origin, 'Ada');
  const network = await controlNetwork(ada);
  const link = await createBoard(ada, 'Plan');
  await ada.goto(link);
  await shows(ada, 'Connected');
  const rollbacks = await watchRollbacks(ada);

  // Ada edits offline, and misses a card that only the folder has.
  await network.disconnect();
  await click(ada, 'Add a card');
  await changeTitle(ada, 'Written offline');
  await ada.request.post(`/api${link}/cards`, { data: { title: 'Before the move' } });
  await shows(ada, 'Offline');
  await stop('SIGTERM');

  const variables = { DATA_DIR, DATABASE_URL };
  const options = { cwd: root, env: { ...process.env, ...variables }, timeout: 60_000 };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['examples/express-rooms/import.mjs'],
    options,
  );
  expect(stdout).toContain('{"copied":1,"existing":[],"damaged":[]}');
  expect(readdirSync(DATA_DIR)).not.toContain('rooms');
  await start({ ...variables, PORT: new URL(origin).port });
  const other = await start(variables);

  // Bob has no copy and comes first, so the other instance opens the room from the database.
  const bob = await logIn(other.origin, 'Bob');
  await bob.goto(link);
  await shows(bob, 'Before the move');
  const saved = await (await roomOf(bob)).evaluate((room) => room.value);
  expect(saved).toMatchObject({ owner: 'Ada', title: 'Plan' });
  expect(await layoutOf(bob)).toHaveLength(5);

  await network.reconnect();
  await shows(bob, 'Written offline');
  await shows(ada, 'Before the move');
  await changeTitle(ada, 'Back online');
  await shows(bob, 'Back online');
  expect(await layoutOf(bob)).toHaveLength(6);
  expect(await layoutOf(ada)).toEqual(await layoutOf(bob));
  expect(await rollbacks.jsonValue()).toEqual([]);
});

it('D47: restores a dump into an emptied database while the app runs', SLOW, async () => {
  const { DATABASE_URL, run } = await startDatabase();
  const psql = (sql: string) =>
    run(
      'psql',
      ['--no-psqlrc', '--tuples-only', '--single-transaction', '--set=ON_ERROR_STOP=1', '--file=-'],
      sql,
    );
  const { origin, errors } = await start({ DATA_DIR: createDataFolder(), DATABASE_URL });
  const ada = await logIn(origin, 'Ada');
  // No device ever has a copy of this board, so only the dump can bring it back.
  const closed = await createBoard(ada, 'Archive');
  await ada.request.post(`/api${closed}/cards`, { data: { title: 'Only in the dump' } });
  const open = await createBoard(ada, 'Plan');
  await ada.goto(open);
  await click(ada, 'Add from the backend');
  await shows(ada, 'From the backend');
  const rollbacks = await watchRollbacks(ada);
  const openRooms = async () => Number((await psql('select count(*) from doyen.claims')).stdout);
  await expect.poll(openRooms, { ...PATIENTLY, interval: 250 }).toBe(1);
  const dump = await run('pg_dump');

  // The server finds its tables missing. It must not create them again, or the restore would fail.
  for (const table of ['entries', 'records', 'claims', 'instances', 'format']) {
    // Dropping them all in one statement could deadlock with a query that uses two of them.
    await psql(`drop table doyen.${table}`);
  }
  await psql('drop schema doyen; drop table boards');
  await changeTitle(ada, 'Written meanwhile');
  await expect.poll(() => errors.join(''), PATIENTLY).toContain('does not create its tables again');
  expect(await (await ada.request.get('/healthz')).text()).toBe('OK');
  expect((await psql(dump.stdout)).stderr).toBe('');

  const bob = await logIn(origin, 'Bob');
  await bob.goto(closed);
  await shows(bob, 'Only in the dump');
  await bob.goto(open);
  await shows(bob, 'Written meanwhile');
  await shows(bob, 'From the backend');
  await click(ada, 'Add a card');
  await shows(bob, 'New card');
  expect(await rollbacks.jsonValue()).toEqual([]);
});

it('does not start in production until it is told where to keep the boards', async () => {
  const env = { NODE_ENV: 'production', SECRET: 'long and random', PORT: '0' };
  const starting = promisify(execFile)(process.execPath, [builtServer], { env, timeout: 30_000 });
  await expect(starting).rejects.toThrow('set DATA_DIR to a folder that survives deploys');
});

it("has the canvas's version, so that older code never runs its newer inputs", () => {
  expect(definition.version).toBe(canvas.version);
});
