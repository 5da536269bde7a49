import { createSecret } from '@doyen/room';
import type { BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { closeDatabases } from '../../../test-support/browsers/close-databases.ts';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { openSite, type Site } from '../../../test-support/site.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import type { Key } from './page.ts';

let site: Site;
let browser: DiskProfiles;

beforeAll(async () => {
  site = await openSite(new URL('./page.ts', import.meta.url));
  site.startSignaling();
  browser = new DiskProfiles();
});

afterAll(async () => {
  await browser.close();
  await site.close();
});

const newKey = (): Key => ({ cluster: 'notes', secret: createSecret(), user: 'ada' });

async function newDevice(): Promise<BrowserContext> {
  const device = await browser.newContext();
  const errors: Error[] = [];
  device.on('weberror', (event) => errors.push(event.error()));
  onTestFinished(async () => {
    await device.close();
    expect(errors).toEqual([]);
  });
  return device;
}

async function blankTab(device: BrowserContext, origin = site.origin): Promise<Page> {
  const page = await device.newPage();
  await page.goto(origin);
  return page;
}

/** Offline, a page can get text only from storage or from another tab. */
async function join(page: Page, key: Key, { isOffline = false } = {}): Promise<Page> {
  const signaling = `ws://${new URL(page.url()).host}/${isOffline ? 'nowhere' : 'v1'}`;
  await page.evaluate(({ key, signaling }) => notesApp.open(key, signaling), {
    key,
    signaling,
  });
  return page;
}

const open = async (device: BrowserContext, key: Key, options?: { isOffline: boolean }) =>
  join(await blankTab(device), key, options);
const type = (page: Page, added: string) =>
  page.evaluate((added) => notesApp.notes?.text.insert(notesApp.notes.text.length, added), added);
const shows = (page: Page, text: string) =>
  expect.poll(() => page.evaluate(() => String(notesApp.notes?.text)), PATIENTLY).toBe(text);
const databases = (page: Page) =>
  page.evaluate(async () => (await indexedDB.databases()).map(({ name = '' }) => name));
const noteDatabases = async (page: Page) =>
  (await databases(page)).filter((name) => name.includes('notes/'));

/** Returns the bytes of every saved update as text. Yjs stores strings as they are. */
const savedText = async (page: Page) =>
  page.evaluate(
    async (names) => {
      const resultOf = <T>(request: IDBRequest<T>) =>
        new Promise<T>((resolve) =>
          request.addEventListener('success', () => resolve(request.result)),
        );
      let text = '';
      for (const name of names) {
        const db = await resultOf(indexedDB.open(name));
        const updates = await resultOf(db.transaction('updates').objectStore('updates').getAll());
        for (const update of updates) text += new TextDecoder().decode(update);
        db.close();
      }
      return text;
    },
    await noteDatabases(page),
  );

async function write(page: Page, text: string): Promise<Page> {
  await type(page, text);
  await expect.poll(() => savedText(page), PATIENTLY).toContain(text);
  return page;
}

/** Blocks a page until the returned function is called. */
async function hang(page: Page): Promise<() => Promise<unknown>> {
  const session = await page.context().newCDPSession(page);
  await session.send('Debugger.enable');
  const paused = new Promise((resolve) => session.once('Debugger.paused', resolve));
  await session.send('Runtime.evaluate', { expression: 'setTimeout(() => { debugger; })' });
  await paused;
  return () => session.send('Debugger.disable');
}

it('notes survive everybody reloading, and reach a newcomer, on plain HTTP', async () => {
  const key = newKey();
  const visit = async (user: string) =>
    join(await blankTab(await newDevice(), site.insecureOrigin), { ...key, user });
  const [ada, bob] = [await visit('ada'), await visit('bob')];
  expect(await ada.evaluate(() => isSecureContext)).toBe(false);
  await write(ada, 'Hello');
  await shows(bob, 'Hello');
  await write(bob, ', world');
  await expect.poll(() => savedText(ada), PATIENTLY).toContain(', world');

  await Promise.all([ada.reload(), bob.reload()]);
  await join(ada, key);
  await shows(ada, 'Hello, world');
  await shows(await visit('eve'), 'Hello, world');
  expect(String(await databases(ada))).not.toContain(key.secret.slice(0, 8));
});

it('notes still reach the others after their database has closed', async () => {
  const key = newKey();
  const [ada, bob] = [await open(await newDevice(), key), await open(await newDevice(), key)];
  await write(ada, 'a');

  await closeDatabases(ada);
  for (const letter of 'bc') await type(ada, letter);
  await shows(bob, 'abc');
});

it('notes appear in no other room and for no other user, from storage or from a tab', async () => {
  const device = await newDevice();
  const key = newKey();
  const offline = { isOffline: true };
  const { user: _, ...anonymous } = key;
  const keys = [{ ...key, cluster: 'other' }, newKey(), { ...key, user: 'bob' }, anonymous];
  await (await write(await open(device, key), 'Private')).close();
  const [first, others] = await Promise.all([
    open(device, key, offline),
    Promise.all(keys.map((other) => open(device, other, offline))),
  ]);
  for (const [index, page] of others.entries()) await write(page, `Text ${index}`);

  // By the time that a later tab has had an edit through, a leak would have arrived too.
  const twin = await open(device, key, offline);
  await shows(twin, 'Private');
  await type(twin, '!');
  await shows(first, 'Private!');
  for (const [index, page] of others.entries()) await shows(page, `Text ${index}`);
});

it('forgetNotes() deletes the notes of an open or a closed room, and no others', async () => {
  const device = await newDevice();
  const [kept, closed, current] = [newKey(), newKey(), newKey()];
  await (await write(await open(device, kept), 'Kept')).close();
  await (await write(await open(device, closed), 'Closed')).close();
  const page = await write(await open(device, current), 'Current');
  await page.evaluate(
    async ({ closed, current }) => {
      await Promise.all([notesApp.notes?.room.forget(), notesApp.forgetNotes(current)]);
      await notesApp.forgetNotes(closed);
    },
    { closed, current },
  );
  expect(await noteDatabases(page)).toHaveLength(1);
  expect(await savedText(page)).toContain('Kept');
});

it.each(['forgetNotes', 'forgetAllWithNotes'] as const)(
  'after %s(), another tab closes its document instead of writing it back',
  async (forget) => {
    const [device, key] = [await newDevice(), newKey()];
    const other = await write(await open(device, key), 'Private');
    const bob = await open(await newDevice(), { ...key, user: 'bob' });
    await shows(bob, 'Private');
    const page = await blankTab(device);
    await page.evaluate(({ forget, key }) => notesApp[forget](key), { forget, key });
    await expect.poll(() => other.evaluate(() => notesApp.notes?.doc.isDestroyed)).toBe(true);
    await write(bob, ' and remote');
    await type(other, ' and local');
    expect(await noteDatabases(other)).toEqual([]);
    await shows(bob, 'Private and remote');
  },
);

it('forgetAllWithNotes() deletes the rooms and notes of every user, and nothing else', async () => {
  const device = await newDevice();
  await (await write(await open(device, newKey()), 'Closed')).close();
  const page = await write(await open(device, { ...newKey(), user: 'bob' }), 'Current');
  const copies = async () => (await databases(page)).filter((name) => /copies\/\d/.test(name));
  await expect.poll(copies, PATIENTLY).not.toEqual([]);
  await page.evaluate(() => void indexedDB.open('unrelated'));
  await page.evaluate(() => notesApp.forgetAllWithNotes());
  expect(await noteDatabases(page)).toEqual([]);
  await expect.poll(copies, PATIENTLY).toEqual([]);
  expect(await databases(page)).toContain('unrelated');
});

it('forgetAllWithNotes() works in a browser that cannot list its databases', async () => {
  const device = await newDevice();
  const current = await blankTab(device);
  await device.addInitScript('delete IDBFactory.prototype.databases');
  const writer = await open(device, newKey());
  await type(writer, 'Private');
  await expect.poll(() => savedText(current), PATIENTLY).toContain('Private');
  await writer.close();

  const older = await blankTab(device);
  await older.evaluate(() => notesApp.forgetAllWithNotes());
  expect(await noteDatabases(current)).toEqual([]);
  expect(await older.evaluate('Object.keys(localStorage).join()')).not.toContain('notes');
});

it.each(['resumes', 'closes'])(
  'a logout does not wait for a hung tab, and the notes are gone once that %s',
  async (end) => {
    const [device, key] = [await newDevice(), newKey()];
    const hung = await write(await open(device, key), 'Private');
    const resume = await hang(hung);
    const page = await blankTab(device);
    // The second logout finds the first one's deletion still waiting.
    for (let count = 0; count < 2; count += 1) {
      await page.evaluate(() => notesApp.forgetAllWithNotes());
      await page.reload();
    }
    await type(await join(page, key), 'Fresh');
    await (end === 'resumes' ? resume() : hung.close());
    await expect.poll(() => savedText(page), PATIENTLY).toContain('Fresh');
    expect(await savedText(page)).not.toContain('Private');
    await shows(page, 'Fresh');
  },
);
