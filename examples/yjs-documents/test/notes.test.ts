// Runs the guide's files as they are printed, with React's development build in StrictMode.
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { BrowserContext, Page } from 'playwright-core';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { App } from '../app.tsx';
import { Deployment } from './deployment.ts';

const { outputFiles } = await build({
  entryPoints: [fileURLToPath(new URL('page.ts', import.meta.url))],
  bundle: true,
  minify: true,
  write: false,
  format: 'esm',
  jsx: 'automatic',
  conditions: ['doyen-source'],
  define: { 'process.env.NODE_ENV': '"development"' },
});

const DAY_MS = 24 * 60 * 60 * 1000;
const profiles = new DiskProfiles();
let server: Deployment;
let errors: string[];

beforeEach(async () => {
  server = await Deployment.start();
  errors = [];
});

afterEach(async () => {
  await profiles.close();
  await server.close();
  expect(errors).toEqual([]);
});

/** Opens a browser that has the app's files also offline, as a service worker would arrange. */
async function openDevice(html = ''): Promise<BrowserContext> {
  // A page that Playwright supplies has no address, so Chromium takes it for a public one.
  const device = await profiles.newContext({ permissions: ['local-network-access'] });
  device.on('weberror', (error) => errors.push(error.error().message));
  device.on('console', (message) => {
    const isNetwork = /^(Failed to load resource|WebSocket connection)/.test(message.text());
    if (message.type() === 'error' && !isNetwork) errors.push(message.text());
  });

  const body = `<!doctype html><main>${html}</main><script type="module" src="/page.js"></script>`;
  await device.route(`${server.origin}/`, (route) =>
    route.fulfill({ body, contentType: 'text/html' }),
  );
  await device.route('**/page.js', (route) =>
    route.fulfill({ body: outputFiles[0].text, contentType: 'text/javascript' }),
  );
  return device;
}

async function openTab(device: BrowserContext, loginAs?: string): Promise<Page> {
  const tab = await device.newPage();
  await tab.goto(server.origin);
  if (loginAs) await click(tab, `Log in as ${loginAs}`);
  await tab.waitForSelector('[type=submit]:enabled');
  return tab;
}

const click = (tab: Page, name: string) => tab.getByRole('button', { name, exact: true }).click();

async function type(tab: Page, text: string) {
  await tab.click('.tiptap');
  await tab.keyboard.press('Control+End');
  await tab.keyboard.type(text);
}

async function addNote(tab: Page, title: string, text: string) {
  await tab.getByLabel('Title').fill(title);
  await click(tab, 'Add note');
  await tab.waitForSelector(`[aria-current=true]:text-is("${title}")`);
  await type(tab, text);
}

async function goOffline(device: BrowserContext) {
  await device.setOffline(true);
  await server.stop();
}

async function goOnline(device: BrowserContext) {
  await server.resume();
  await device.setOffline(false);
}

const poll = <Value>(read: () => Value) => expect.poll(read, PATIENTLY);
const rowsOf = (tab: Page) =>
  tab.$$eval('li', (rows) =>
    rows.map(({ children: [a, b] }) => `${a.textContent}: ${b.textContent}`),
  );
const textOf = (tab: Page) =>
  tab.evaluate(() => Reflect.get(document.querySelector('.tiptap') ?? {}, 'editor')?.getText());
const databasesOf = (tab: Page) =>
  tab.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name).sort());
const copiesOf = async (tab: Page, user: string) =>
  (await databasesOf(tab)).filter((name) => name.includes('documents') && name.includes(user));

it('shows edits and carets in two tabs, also offline, and uploads a closed note', async () => {
  const device = await openDevice();
  const first = await openTab(device, 'Ada');
  const second = await openTab(device);
  await addNote(first, 'Groceries', 'Milk');
  await click(second, 'Groceries');
  await poll(() => textOf(second)).toBe('Milk');
  await first.click('.tiptap');
  await poll(() => second.locator('.collaboration-carets__label').allTextContents()).toEqual([
    'Ada',
  ]);
  await poll(() => rowsOf(second)).toEqual(['Groceries: Synced']);

  await goOffline(device);
  await type(second, ', eggs');
  await poll(() => textOf(first)).toBe('Milk, eggs');
  await addNote(second, 'Ideas', 'Fly');
  await first.close();
  await second.reload();
  await poll(() => rowsOf(second)).toEqual([
    'Groceries: Not uploaded yet',
    'Ideas: Not uploaded yet',
  ]);
  expect(await second.textContent('[role=status]')).toBe('Some edits are not uploaded yet.');

  await goOnline(device);
  await poll(() => server.textsOf('Ada')).toEqual(['Fly', 'Milk, eggs']);
  await poll(() => rowsOf(second)).toEqual(['Groceries: Synced', 'Ideas: Synced']);
  await poll(() => second.textContent('[role=status]')).toBe('');
  await poll(() => second.evaluate(() => app.notesOf('Ada').getSnapshot().notDownloaded)).toEqual(
    [],
  );
});

it('keeps an unopened note offline, and drops it once another device has deleted it', async () => {
  const laptop = await openTab(await openDevice(), 'Ada');
  await addNote(laptop, 'Groceries', 'Milk');
  await poll(() => server.textsOf('Ada')).toEqual(['Milk']);
  const device = await openDevice();
  const listed = device.waitForEvent('requestfinished', (request) =>
    request.url().includes('/api/'),
  );
  const phone = await openTab(device, 'Ada');
  await listed;
  await poll(() => rowsOf(phone)).toEqual(['Groceries: Synced']);

  await goOffline(device);
  await phone.reload();
  await click(phone, 'Groceries');
  await type(phone, ', eggs');
  await poll(() => textOf(phone)).toBe('Milk, eggs');
  await click(phone, 'Delete');
  await poll(() => phone.textContent('main > [role=alert]')).toBe('Cannot delete the note now.');

  await server.resume();
  const [name] = await laptop.evaluate(namesInList);
  await click(laptop, 'Delete');
  await poll(() => rowsOf(laptop)).toEqual([]);
  await device.setOffline(false);
  await poll(() => rowsOf(phone)).toEqual([]);
  await poll(() => phone.textContent('[role=status]')).toBe('');
  expect(await phone.locator('.tiptap').count()).toBe(0);
  expect(await phone.evaluate((name) => app.isAdmitted('Ada', `Ada/${name}`), name)).toBe(false);
  expect(server.textsOf('Ada')).toEqual([]);
});

async function namesInList() {
  const { doc, whenLoaded } = app.notesOf('Ada').open('list');
  await whenLoaded;
  const names = [...doc.getMap('titles').keys()];
  doc.destroy();
  return names;
}

it('asks before a logout discards edits, and then logs out every tab', async () => {
  const device = await openDevice();
  const first = await openTab(device, 'Ada');
  const second = await openTab(device);
  await goOffline(device);
  await addNote(first, 'Groceries', 'Milk');
  await click(second, 'Groceries');

  await click(first, 'Log out');
  await poll(() => first.textContent('header')).toContain('Some edits could not be uploaded.');
  expect(await textOf(second)).toBe('Milk');
  expect(await copiesOf(first, 'Ada')).toHaveLength(1);

  await click(first, 'Discard edits and log out');
  await poll(() => second.textContent('main')).toContain('Log in again');
  await poll(() => copiesOf(second, 'Ada')).toEqual([]);
});

it('uploads the last keystrokes at logout, and has them at the next login', async () => {
  const tab = await openTab(await openDevice(), 'Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await click(tab, 'Log out');
  await tab.getByText('Log in as Ada').waitFor();
  expect(await copiesOf(tab, 'Ada')).toEqual([]);

  await click(tab, 'Log in as Ada');
  await click(tab, 'Groceries');
  await poll(() => textOf(tab)).toBe('Milk');
});

it("keeps an old tab's edits out of the next user's account, until their author is back", async () => {
  const device = await openDevice();
  const ada = await openTab(device, 'Ada');
  await ada.evaluate(() => localStorage.removeItem('notes-session'));
  const bob = await openTab(device, 'Bob');
  await addNote(ada, 'Diary', 'Secret');
  await addNote(bob, 'Tools', 'Saw');

  await poll(() => rowsOf(ada)).toEqual(['Diary: Refused by the server']);
  await poll(() => server.textsOf('Bob')).toEqual(['Saw']);
  await poll(() => rowsOf(bob)).toEqual(['Tools: Synced']);
  expect(server.textsOf('Ada')).toEqual([]);
  expect(await bob.evaluate(() => app.isAdmitted('Bob', 'Ada/list'))).toBe(false);
  await click(ada, 'Delete');
  await poll(() => ada.textContent('main > [role=alert]')).toBe('Cannot delete the note now.');

  await click(bob, 'Log out');
  await bob.getByText('Log in as Ada').waitFor();
  await openTab(device, 'Ada');
  await poll(() => server.textsOf('Ada')).toEqual(['Secret']);
});

it('keeps an edit listed while the database is locked, and through a crash of the server', async () => {
  const tab = await openTab(await openDevice(), 'Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);

  using lock = server.openDatabase();
  lock.exec('BEGIN IMMEDIATE');
  await type(tab, ', eggs');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Refused by the server']);
  await server.stop('SIGKILL');
  lock.exec('ROLLBACK');

  await server.resume();
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);
  expect(server.textsOf('Ada')).toEqual(['Milk, eggs']);
});

it("returns a closed note that is newer than the server's backup, and drops no note twice", async () => {
  const tab = await openTab(await openDevice(), 'Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);
  using db = server.openDatabase();
  for (const name of ['a', 'b']) db.exec(`INSERT INTO notes VALUES ('Ada', '${name}', NULL, NULL)`);
  await tab.reload();
  await poll(() => tab.evaluate(() => localStorage.getItem('dropped-note/Ada/b'))).toBeTruthy();
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);

  await server.stop('SIGKILL');
  db.exec('DELETE FROM edits; DELETE FROM notes WHERE state NOT NULL');
  await server.resume();
  await tab.addInitScript(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...values) {
      if (this.name === 'removals') console.error('A note was removed again.');
      return put.apply(this, values);
    };
  });
  await tab.reload();
  await poll(() => server.textsOf('Ada')).toEqual(['Milk']);
});

it('renders on a server, and hydrates', async () => {
  const html = renderToString(createElement(App, { user: 'Ada' }));
  expect(html).toContain('Add note');

  const tab = await openTab(await openDevice(html));
  await addNote(tab, 'Groceries', 'Milk');
  expect(await textOf(tab)).toBe('Milk');
});

it("imports only this user's y-indexeddb databases, and deletes them when that is safe", async () => {
  const device = await openDevice();
  const tab = await openTab(device, 'Ada');
  const oldCopies = async () => (await databasesOf(tab)).filter((name) => /^\w+\/diary/.test(name));
  const importAfter = async (days: number) => {
    await tab.evaluate(
      (now) => Object.assign(Date, { now: () => now }) && 0,
      Date.now() + days * DAY_MS,
    );
    const imported = await tab.evaluate(() => app.importOldCopies('Ada'));
    await tab.reload();
    return imported;
  };
  await tab.evaluate(() => app.writeOldCopy('Ada/diary', 'One'));
  await tab.evaluate(() => app.writeOldCopy('Adam/diary', 'Not hers'));

  await goOffline(device);
  expect(await importAfter(0)).toEqual(['Ada/diary']);
  await importAfter(29);
  expect(await oldCopies()).toEqual(['Ada/diary', 'Adam/diary']);

  // A tab of the previous release is still open.
  await tab.evaluate(() => app.writeOldCopy('Ada/diary', 'Two'));
  await importAfter(31);
  expect(await oldCopies()).toEqual(['Ada/diary', 'Adam/diary']);

  await importAfter(62);
  await poll(oldCopies).toEqual(['Adam/diary']);
  await goOnline(device);
  await poll(() => server.textsOf('Ada')).toEqual(['OneTwo']);
});
