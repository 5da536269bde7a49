import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  type Chromium,
  launchChromium,
  type Tab,
} from '../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../test-support/site.ts';
import type { Lobby } from './app/lobby.ts';

declare const lobby: Lobby;

// Unlike Playwright's, this browser has its back/forward cache on.
let browser: Chromium;
let site: Site;
beforeAll(async () => {
  browser = await launchChromium();
  site = await openSite(new URL('app/lobby.ts', import.meta.url));
  site.startSignaling();
});
afterEach(() => browser.closeTabs());
afterAll(async () => {
  await browser.close();
  await site.close();
});

async function load(tab: Tab, path: string): Promise<Tab> {
  await tab.navigate(`${site.origin}${path}`);
  await tab.until(() => 'lobby' in globalThis);
  return tab;
}

const openDevice = async () => load(await browser.open('about:blank'), '/');
const itemsOn = (tab: Tab) =>
  tab.evaluate(async () => {
    const room = await lobby.join();
    await room.ready();
    return room.value;
  });

test('R21: a page that is cached while it creates its databases does not keep the next from saving', async () => {
  const names = await (await openDevice()).evaluate(async () => {
    await (await lobby.join()).actions.add('a');
    return (await indexedDB.databases()).map(({ name = '' }) => name);
  });
  expect(names).toHaveLength(3);
  await browser.closeTabs();
  const tab = await openDevice();
  // This is the worst moment for a navigation: the page runs no task after it has asked.
  await tab.evaluate((all) => document.addEventListener('freeze', () => lobby.create(all)), names);
  await load(tab, '/game');
  await tab.evaluate(async () => (await lobby.join()).actions.add('kept'));
  expect(await tab.evaluate(() => lobby.faults)).toEqual([]);
  expect(await itemsOn(await load(tab, '/later'))).toEqual(['kept']);
});

test('a page that has joined a room can still return from the cache', async () => {
  const tab = await openDevice();
  await tab.evaluate(async () => (await lobby.join()).actions.add('a'));
  await load(tab, '/elsewhere');
  await tab.back();
  await tab.until(() => lobby.wasCached);
});

test.each(['alone', 'as a guest'])(
  'a call that is made just before useRoom() unmounts takes effect, %s',
  async (role) => {
    if (role !== 'alone') await itemsOn(await openDevice());
    const tab = await openDevice();
    expect(await tab.evaluate(() => lobby.submitAndLeave('milk'))).toBe(1);
    expect(await itemsOn(await load(tab, '/list'))).toEqual(['milk']);
  },
);
