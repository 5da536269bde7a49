import type { Page } from 'playwright-core';
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  hang,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { launchChromium } from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../../test-support/site.ts';
import { createSecret } from '../../../src/index.ts';
import type { LogoutPage, Visit } from './page.ts';

declare const page: LogoutPage;

let site: Site;
let browser: ChromiumFixture;

beforeAll(async () => {
  site = await openSite(new URL('page.ts', import.meta.url));
  site.startSignaling({ authorize: () => true });
  browser = await ChromiumFixture.launch(site.origin);
  return () => browser.close().then(() => site.close());
});
afterEach(() => browser.closeTabs());

const add = (tab: Page, item: string) => tab.evaluate((given) => page.add(given), item);
const forgetAll = (tab: Page) => tab.evaluate(() => page.forgetAll());
const databasesIn = (tab: Page) => tab.evaluate(() => page.databases());
const faultsIn = (tab: Page) => tab.evaluate(() => page.faults);

/** Reloads a tab, joins, and adds an item. Returns the items that were there before. */
async function visit(tab: Page, item: string, room: Visit = {}): Promise<readonly string[]> {
  await browser.load(tab);
  const items = await tab.evaluate((given) => page.join(given), room);
  await add(tab, item);
  return items;
}

it('R26a: deletes the rooms of earlier page loads, which then save again', async () => {
  const rooms = [
    {},
    { cluster: 'other' },
    { user: 'ada' },
    { secret: createSecret() },
    { hasStore: true },
  ];
  const tab = await browser.open();
  for (const room of rooms) await visit(tab, 'old', room);
  await browser.load(tab);
  expect(await databasesIn(tab)).toHaveLength(rooms.length);
  await forgetAll(tab);
  expect(await databasesIn(tab)).toEqual([]);
  for (const room of rooms) expect(await visit(tab, 'new', room)).toEqual([]);
  for (const room of rooms) expect(await visit(tab, 'newer', room)).toEqual(['new']);
});

it.each([{}, { secret: createSecret() }])(
  'R36: a copy shows before the room connects, only to its user and until logout (%#)',
  async (room) => {
    const tab = await browser.open();
    const showTo = async (user: string) => {
      await browser.load(tab);
      return tab.evaluate((given) => page.show(given), { ...room, user });
    };
    await visit(tab, 'old', { ...room, user: 'ada' });
    expect(await showTo('ada')).toEqual({ value: ['old'], status: 'connecting' });
    expect((await showTo('eve')).value).toEqual([]);
    await forgetAll(tab);
    expect((await showTo('ada')).value).toEqual([]);
  },
);

it.each([1, 2])(
  'R26a: a busy tab carries on without saving after %i tabs call it',
  async (count) => {
    const [logout, busy] = [await browser.open(), await browser.open()];
    await visit(busy, 'old');
    await busy.evaluate(() => void page.keepAdding());
    await Promise.all([logout, busy].slice(0, count).map(forgetAll));
    for (const item of 'abc') await add(busy, item);
    await expect.poll(() => databasesIn(logout), EVENTUALLY).toEqual([]);
    expect(await faultsIn(busy)).toEqual([]);
    await busy.close();
    expect(await visit(logout, 'new')).toEqual([]);
  },
);

it('R26a: a hung tab blocks neither two logouts nor the next room, and does not save when it wakes', async () => {
  const [logout, hung] = [await browser.open(), await browser.open()];
  await visit(hung, 'old');
  const [old] = await databasesIn(logout);
  await hung.evaluate(() => void page.keepAdding());
  const wake = await hang(hung);
  await forgetAll(logout);
  await forgetAll(logout);
  expect(await visit(logout, 'new')).toEqual([]);
  expect(await faultsIn(logout)).toEqual([]);
  await browser.load(logout);
  await wake();
  await add(hung, 'late');
  await expect.poll(() => databasesIn(logout), EVENTUALLY).not.toContain(old);
  await hung.close();
  expect(await visit(logout, 'newer')).toEqual(['new']);
});

it('R26a: a tab that hangs while it opens a room does not save it', async () => {
  const [logout, opening] = [await browser.open(), await browser.open()];
  await visit(logout, 'old');
  await browser.load(logout);
  await opening.route('**/hang', async (route) => {
    await forgetAll(logout);
    await route.fulfill({ body: '' });
  });
  await opening.evaluate(() => {
    const open = indexedDB.open.bind(indexedDB);
    indexedDB.open = (name, version) => {
      const opened = open(name, version);
      if (!name.endsWith('/copies')) return opened;
      indexedDB.open = open;
      const request = new XMLHttpRequest();
      request.open('GET', '/hang', false);
      request.send();
      return opened;
    };
    return page.join({});
  });
  expect(await add(opening, 'late')).toBe(1);
  expect(await databasesIn(logout)).toEqual([]);
});

it('R26a: a frozen tab does not save when it is thawed', async () => {
  const chromium = await launchChromium();
  onTestFinished(() => chromium.close());
  const frozen = await chromium.open(site.origin);
  const logout = await chromium.open(site.origin, frozen);
  await frozen.evaluate(() => page.join({}).then(() => page.add('old')));
  await frozen.freeze();
  await logout.evaluate(() => page.forgetAll());
  await frozen.thaw();
  expect(await frozen.evaluate(() => page.add('late'))).toBe(2);
  await expect.poll(() => logout.evaluate(() => page.databases()), EVENTUALLY).toEqual([]);
  expect(await frozen.evaluate(() => page.faults)).toEqual([]);
});

it('R26b: deletes a room that the index has lost', async () => {
  const tab = await browser.open();
  await visit(tab, 'old');
  await browser.load(tab);
  await tab.evaluate(() => void indexedDB.deleteDatabase('doyen-journal/copies'));
  await forgetAll(tab);
  expect(await databasesIn(tab)).toEqual([]);
});
