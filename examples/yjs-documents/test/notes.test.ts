import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { beforeEach, expect, it } from 'vitest';
import { App } from '../app.tsx';
import type { Deployment } from './deployment.ts';
import {
  addNote,
  alertsOf,
  bundle,
  click,
  deleteNote,
  NotesApp,
  poll,
  refresh,
  rowsOf,
  textOf,
  type,
} from './notes-app.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const script = await bundle('page.ts');
let notes: NotesApp;
let server: Deployment;

beforeEach(async () => {
  notes = await NotesApp.start(script);
  server = notes.server;
});

const databasesOf = (tab: Page) =>
  tab.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name).sort());
const copiesOf = async (tab: Page, user: string) =>
  (await databasesOf(tab)).filter((name) => name.includes('documents') && name.includes(user));

it('shows edits and carets in two tabs, also offline, and uploads a closed note', async () => {
  const device = await notes.openDevice();
  const first = await notes.openTab(device, 'Ada');
  const second = await notes.openTab(device);
  await addNote(first, 'Groceries', 'Milk');
  await click(second, 'Groceries');
  await poll(() => textOf(second)).toBe('Milk');
  await first.click('.tiptap');
  await poll(() => second.locator('.collaboration-carets__label').allTextContents()).toEqual([
    'Ada',
  ]);
  await poll(() => rowsOf(second)).toEqual(['Groceries: Synced']);

  await notes.goOffline(device);
  await type(second, ', eggs');
  await poll(() => textOf(first)).toBe('Milk, eggs');
  await addNote(second, 'Ideas', 'Fly');
  await first.close();
  await second.reload();
  await poll(() => rowsOf(second)).toEqual([
    'Groceries: Not uploaded yet',
    'Ideas: Not uploaded yet',
  ]);
  expect(await second.textContent('main > [role=status]')).toBe('Some edits are not uploaded yet.');

  await notes.goOnline(device);
  await poll(() => server.textsOf('Ada')).toEqual(['Fly', 'Milk, eggs']);
  await poll(() => rowsOf(second)).toEqual(['Groceries: Synced', 'Ideas: Synced']);
  await poll(() => second.textContent('main > [role=status]')).toBe('');
  await poll(() => second.evaluate(() => app.notesOf('Ada').getSnapshot().notDownloaded)).toEqual(
    [],
  );
});

it('keeps an unopened note offline, and offers its edits once another device has deleted it', async () => {
  const laptop = await notes.logIn('Ada');
  await addNote(laptop, 'Groceries', 'Milk');
  await poll(() => server.textsOf('Ada')).toEqual(['Milk']);
  const device = await notes.openDevice();
  const listed = device.waitForEvent('requestfinished', (request) =>
    request.url().includes('/api/'),
  );
  const phone = await notes.openTab(device, 'Ada');
  await listed;
  await poll(() => rowsOf(phone)).toEqual(['Groceries: Synced']);

  await notes.goOffline(device);
  await phone.reload();
  await click(phone, 'Groceries');
  await type(phone, ', eggs');
  await poll(() => textOf(phone)).toBe('Milk, eggs');
  await deleteNote(phone, 'Groceries');
  await poll(() => alertsOf(phone)).toBe('Cannot delete the note now.');
  await click(phone, 'Cancel');
  await poll(() => alertsOf(phone)).toBe('');

  await server.resume();
  const [name] = await laptop.evaluate(namesInList);
  await deleteNote(laptop, 'Groceries');
  await poll(() => rowsOf(laptop)).toEqual([]);
  await device.setOffline(false);
  await poll(() => rowsOf(phone)).toEqual([]);
  await phone.reload();
  await poll(() => alertsOf(phone)).toContain('“Milk, eggs” is gone');
  await phone.getByText('Keep as a new note').dblclick();
  await poll(() => rowsOf(phone)).toEqual(['Milk, eggs (kept): Synced']);
  await poll(() => phone.textContent('main > [role=status]')).toBe('');
  expect([await alertsOf(phone), await textOf(phone)]).toEqual(['', 'Milk, eggs']);
  expect(await phone.evaluate((name) => app.isAdmitted('Ada', `Ada/${name}`), name)).toBe(false);
  expect(server.textsOf('Ada')).toEqual(['Milk, eggs']);

  // A copy without edits goes unasked.
  await refresh(laptop);
  await poll(() => rowsOf(laptop)).toEqual(['Milk, eggs (kept): Synced']);
  await deleteNote(phone, 'Milk, eggs (kept)');
  await poll(() => rowsOf(laptop)).toEqual([]);
  await refresh(laptop);
  await poll(() => laptop.evaluate(namesOfCopies)).toEqual(['list']);
});

const namesOfCopies = async () => [...(await app.notesOf('Ada').listCopies()).keys()];

async function namesInList() {
  const { doc, whenLoaded } = app.notesOf('Ada').open('list');
  await whenLoaded;
  const names = [...doc.getMap('titles').keys()];
  doc.destroy();
  return names;
}

it('asks before a logout discards edits, and then logs out every tab', async () => {
  const device = await notes.openDevice();
  const first = await notes.openTab(device, 'Ada');
  const second = await notes.openTab(device);
  await notes.goOffline(device);
  await addNote(first, 'Groceries', 'Milk');
  await click(second, 'Groceries');

  await Promise.all([first.getByText('Logging out…').waitFor(), click(first, 'Log out')]);
  await poll(() => first.textContent('header')).toContain('Some edits could not be uploaded.');
  expect(await textOf(second)).toBe('Milk');
  expect(await copiesOf(first, 'Ada')).toHaveLength(1);

  await click(first, 'Discard edits and log out');
  await poll(() => second.textContent('main')).toBe('Log in again');
  await poll(() => copiesOf(second, 'Ada')).toEqual([]);
  await poll(() => alertsOf(first)).toContain('You are still logged in.');

  const { token } = JSON.parse(await first.evaluate(() => localStorage['notes-session']));
  await notes.goOnline(device);
  await click(first, 'Log out');
  await first.getByText('Log in as Ada').waitFor();
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`${server.origin}/api/notes?user=Ada`, { headers })).status).toBe(401);

  await server.stop();
  await click(first, 'Log in as Ada');
  await poll(() => alertsOf(first)).toBe('Cannot log in now.');
});

it('keeps the edits of an expired login, and withdraws its question once they are uploaded', async () => {
  const tab = await notes.logIn('Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);
  await server.stop();
  server.endSessions();
  await type(tab, ', eggs');
  await server.resume();
  await poll(() => alertsOf(tab)).toContain('You are logged out. Your edits are kept.');

  const other = await notes.openTab(tab.context());
  await click(other, 'Log out');
  await other.getByText('Some edits could not be uploaded.').waitFor();
  await click(tab, 'Log in again');
  await poll(() => server.textsOf('Ada')).toEqual(['Milk, eggs']);
  await poll(() => alertsOf(tab)).toBe('');
  await poll(() => other.textContent('header')).toBe('Ada’s notesLog out');
});

it('deletes nothing on a double click, and fits a phone with any title', async () => {
  const tab = await notes.logIn('Ada');
  await tab.setViewportSize({ width: 390, height: 700 });
  for (const title of ['   ', 'x'.repeat(500)]) await addNote(tab, title, 'y'.repeat(60));
  const rows = ['Untitled: Synced', `${'x'.repeat(500)}: Synced`];
  await poll(() => rowsOf(tab)).toEqual(rows);
  expect(await tab.evaluate(() => document.documentElement.scrollWidth)).toBe(390);

  // The dialog can open with its own button under the pointer.
  await click(tab, 'Delete Untitled');
  await tab
    .getByRole('button', { name: 'Delete', exact: true })
    .dispatchEvent('click', { detail: 2 });
  expect(await tab.textContent('main > ul')).not.toContain('Deleting…');
  await tab.keyboard.press('Escape');
  await tab.waitForSelector('[aria-label="Delete Untitled"]:focus');
  expect(await rowsOf(tab)).toEqual(rows);
});

it('searches and exports closed notes offline, and opens none that has not arrived', async () => {
  const device = await notes.openDevice();
  const tab = await notes.openTab(device, 'Ada');
  await addNote(tab, 'Groceries', 'Milk and eggs');
  await addNote(tab, 'Ideas', 'Fly');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced', 'Ideas: Synced']);
  await device.route('**/api/notes*', (route) => route.abort());
  await addNote(await notes.logIn('Ada'), 'Plans', 'Eggs');
  await poll(() => rowsOf(tab)).toContain('Plans: Not downloaded yet');

  await notes.goOffline(device);
  await tab.reload();
  await addNote(tab, 'Empty', '');
  await poll(() => rowsOf(tab)).toContain('Empty: Not uploaded yet');
  await click(tab, 'Plans');
  await tab.getByText('This note is not on this device yet.').waitFor();
  await poll(() => rowsOf(tab)).toContain('Plans: Not downloaded yet');
  expect(await tab.locator('.tiptap').count()).toBe(0);

  await tab.getByLabel('Search').fill('EGGS milk');
  await tab.getByText('1 found. 1 searched by title only.').waitFor();
  expect(await rowsOf(tab)).toEqual(['Groceries: Synced']);
  const [download] = await Promise.all([tab.waitForEvent('download'), click(tab, 'Export')]);
  const lines = (await readFile(await download.path(), 'utf8')).split('\n').filter(Boolean);
  expect(lines.join('|')).toBe(
    '# Empty|# Groceries|Milk and eggs|# Ideas|Fly|# Plans|(Not available here)',
  );
});

it('opens a note that is empty, and deletes nothing that its editor does not know', async () => {
  const tab = await notes.logIn('Ada');
  const colleague = await notes.logIn('Ada');
  for (const name of ['block', 'mark', 'attribute', 'invalid']) {
    await colleague.evaluate((name) => app.listNote(name), name);
    await click(tab, name);
    await type(tab, 'Milk');
    await poll(() => server.stored('Ada', name).getXmlFragment('default').length).toBe(1);
    await poll(() => rowsOf(tab)).toContain(`${name}: Synced`);
    await colleague.evaluate((name) => app.addUnknown(name), name);

    if (name === 'invalid') {
      await poll(() => textOf(tab)).toBe('Milk!');
    } else {
      await poll(() => alertsOf(tab)).toContain('needs a newer version');
      await tab.reload();
      await click(tab, name);
      await poll(() => alertsOf(tab)).toContain('needs a newer version');
      await poll(() => rowsOf(tab)).toContain(`${name}: Synced`);
      expect(String(server.stored('Ada', name).getXmlFragment('default'))).toMatch(/future/);
    }
  }
});

it('uploads the last keystrokes at logout, and has them at the next login', async () => {
  const tab = await notes.logIn('Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await click(tab, 'Log out');
  await tab.getByText('Log in as Ada').waitFor();
  expect(await copiesOf(tab, 'Ada')).toEqual([]);

  await click(tab, 'Log in as Ada');
  await click(tab, 'Groceries');
  await poll(() => textOf(tab)).toBe('Milk');
});

it("keeps an old tab's edits out of the next user's account, until their author is back", async () => {
  const device = await notes.openDevice();
  const ada = await notes.openTab(device, 'Ada');
  await ada.evaluate(() => localStorage.removeItem('notes-session'));
  const bob = await notes.openTab(device, 'Bob');
  await addNote(ada, 'Diary', 'Secret');
  await addNote(bob, 'Tools', 'Saw');

  await poll(() => rowsOf(ada)).toEqual(['Diary: Refused by the server']);
  await poll(() => server.textsOf('Bob')).toEqual(['Saw']);
  await poll(() => rowsOf(bob)).toEqual(['Tools: Synced']);
  expect(server.textsOf('Ada')).toEqual([]);
  expect(await bob.evaluate(() => app.isAdmitted('Bob', 'Ada/list'))).toBe(false);
  await deleteNote(ada, 'Diary');
  await poll(() => alertsOf(ada)).toContain('Cannot delete the note now.');

  await click(bob, 'Log out');
  await bob.getByText('Log in as Ada').waitFor();
  await notes.openTab(device, 'Ada');
  await poll(() => server.textsOf('Ada')).toEqual(['Secret']);
});

it('keeps an edit listed while the database is locked, and through a crash of the server', async () => {
  const tab = await notes.logIn('Ada');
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

it("returns a closed note that is newer than the server's backup, and removes no note that it lacks", async () => {
  const tab = await notes.logIn('Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);
  using db = server.openDatabase();
  for (const name of ['a', 'b']) db.exec(`INSERT INTO notes VALUES ('Ada', '${name}', NULL, NULL)`);
  await Promise.all([tab.waitForResponse('**/api/notes*'), tab.reload()]);
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Synced']);

  await server.stop('SIGKILL');
  db.exec('DELETE FROM edits; DELETE FROM notes WHERE state NOT NULL');
  await server.resume();
  await tab.addInitScript(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...values) {
      if (this.name === 'removals') console.error('A note was removed.');
      return put.apply(this, values);
    };
  });
  await tab.reload();
  await poll(() => server.textsOf('Ada')).toEqual(['Milk']);
});

it('renders on a server, and hydrates', async () => {
  const html = renderToString(createElement(App, { user: 'Ada' }));
  expect(html).toContain('Add note');

  const tab = await notes.openTab(await notes.openDevice(html));
  await addNote(tab, 'Groceries', 'Milk');
  expect(await textOf(tab)).toBe('Milk');
});

it("imports only this user's y-indexeddb databases, and deletes them when that is safe", async () => {
  const device = await notes.openDevice();
  const tab = await notes.openTab(device, 'Ada');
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

  await notes.goOffline(device);
  expect(await importAfter(0)).toEqual(['Ada/diary']);
  await importAfter(29);
  expect(await oldCopies()).toEqual(['Ada/diary', 'Adam/diary']);

  // A tab of the previous release is still open.
  await tab.evaluate(() => app.writeOldCopy('Ada/diary', 'Two'));
  await importAfter(31);
  expect(await oldCopies()).toEqual(['Ada/diary', 'Adam/diary']);

  await importAfter(62);
  await poll(oldCopies).toEqual(['Adam/diary']);
  await notes.goOnline(device);
  await poll(() => server.textsOf('Ada')).toEqual(['OneTwo']);
});
