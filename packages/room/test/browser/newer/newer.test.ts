// What later code might store in a browser, as this code finds it after a rollback.
import { expect, onTestFinished, test } from 'vitest';
import { DiskProfiles } from '../../../../../test-support/browsers/disk-profiles.ts';
import { NEWER } from '../../../../../test-support/formats/newer.ts';
import { openSite } from '../../../../../test-support/site.ts';
import type { NewerPage } from './page.ts';

declare const page: NewerPage;

async function openTab() {
  const site = await openSite(new URL('page.ts', import.meta.url));
  site.startSignaling();
  onTestFinished(() => site.close());
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());

  const tab = await browser.newPage();
  async function reload() {
    await tab.goto(site.origin);
    await tab.waitForFunction(() => 'page' in globalThis);
  }
  await reload();
  return { tab, reload };
}

test('R41: joinRoom() refuses a copy with a new field, which the upgrade then opens', async () => {
  const { tab, reload } = await openTab();
  await tab.evaluate(() => page.buy('A1'));
  await tab.evaluate(() => page.editCopies('"horizon":', '"added":1,"horizon":'));
  const newer = await tab.evaluate(() => page.readCopies());

  await reload();
  expect(await tab.evaluate(() => page.buy('A1'))).toEqual(NEWER);
  expect(await tab.evaluate(() => page.readCopies())).toEqual(newer);

  await tab.evaluate(() => page.editCopies('"added":1,', ''));
  expect(await tab.evaluate(() => page.buy('A2'))).toEqual(['A1', 'A2']);
});

test('R21a: joinRoom() rejects after a deploy that raised version is rolled back', async () => {
  const { tab, reload } = await openTab();
  await tab.evaluate(() => page.buy('A1', 1));
  await reload();
  expect(await tab.evaluate(() => page.buy('A1', 0))).toMatchObject({ code: 'outdated-version' });
  expect(await tab.evaluate(() => page.buy('A2', 2))).toEqual(['A1', 'A2']);
});

test('R41: upgraded databases keep their copies until a logout', async () => {
  const { tab, reload } = await openTab();
  await tab.evaluate(() => page.buy('A1'));
  const newer = await tab.evaluate(() => page.readCopies());

  for (const name of [await tab.evaluate(() => page.copiesDatabase()), 'doyen-journal/copies']) {
    await reload();
    await tab.evaluate((given) => page.upgrade(given), name);
    expect(await tab.evaluate(() => page.buy('A1'))).toEqual(NEWER);
    expect(await tab.evaluate(() => page.readCopies())).toEqual(newer);
  }

  await tab.evaluate(() => page.forgetAll());
  expect(await tab.evaluate(() => page.copiesDatabase())).toBe('none');
  await reload();
  expect(await tab.evaluate(() => page.buy('B1'))).toEqual(['B1']);
});

test('E23: newer keys, epochs and marks are refused by name', async () => {
  const { tab } = await openTab();
  await tab.evaluate(() => Promise.all(['doyen-browser-key', 'doyen-epochs'].map(page.upgrade)));
  expect(await tab.evaluate(() => page.browserKey())).toEqual(NEWER);
  expect(await tab.evaluate(() => page.firstFault())).toEqual(NEWER.message);

  await tab.evaluate(() => sessionStorage.setItem('doyen/tab-key', '{"format":2}'));
  expect(await tab.evaluate(() => page.tabKey())).toEqual(NEWER);
  expect(await tab.evaluate(() => sessionStorage.getItem('doyen/tab-key'))).toBe('{"format":2}');

  const mark = { cluster: 'c', epoch: 7, holder: 'a', format: 2 };
  expect(await tab.evaluate((given) => page.openFence(given), mark)).toEqual(NEWER);
});
