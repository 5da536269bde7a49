import type { FencingToken } from '@doyen/core/fence';
import type { Page } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../../../test-support/browsers/disk-profiles.ts';
import { expectMarkIntact } from '../../../../../test-support/formats/fence.ts';
import { samples } from '../../../../../test-support/formats/samples.ts';
import { openSite } from '../../../../../test-support/site.ts';
import { ITEMS, noise, REMINDER, SECRET, USER, WAITING } from '../shop.ts';
import type { Database } from './app.ts';
import type { ShopPage } from './shop-page.ts';

declare const shopPage: ShopPage;

/** The id that 0.1 derived from the profile's key, for a page without a `user`. */
const ANONYMOUS = 'ymoTJi7xnJpdLSKn';

const site = await openSite(new URL('shop-page.ts', import.meta.url));
site.startSignaling();
afterAll(() => site.close());

it('R36, R38: continues each of the rooms that 0.1 saved in one browser', async () => {
  const page = await restoreProfile('0.1/browser-rooms');
  const rooms: [label: string, who: { user?: string; secret?: string }][] = [
    ['neither', {}],
    ['user', { user: USER }],
    ['secret', { secret: SECRET }],
    ['user and secret', { user: USER, secret: SECRET }],
  ];

  for (const [label, who] of rooms) {
    const user = who.user ?? ANONYMOUS;
    const items = [...ITEMS, label];
    expect(await page.evaluate((given) => shopPage.visitRoom(given), who)).toEqual({
      user,
      shown: { value: items, preview: [...items, WAITING] },
      value: {
        items: [...items, WAITING, 'jam'],
        reminders: [`${REMINDER} for ${user}`],
        padding: '',
      },
    });

    // Neither the waiting call nor the timer may run again at the next visit.
    const { value } = await page.evaluate((given) => shopPage.visitRoom(given), who);
    expect(value.items).toEqual([...items, WAITING, 'jam', 'jam']);
    expect(value.reminders).toHaveLength(1);
  }
});

it('continues a room of 0.1 that is large enough for Chromium to keep it in a file', async () => {
  const page = await restoreProfile('0.1/browser-large-room');
  const { value } = await page.evaluate((user) => shopPage.visitRoom({ user }), USER);
  expect(value).toEqual({
    items: [...ITEMS, 'jam'],
    reminders: [`${REMINDER} for ${USER}`],
    padding: noise(70_000),
  });
});

it('finds the rooms to forget in the index of 0.1', async () => {
  const page = await restoreProfile('0.1/browser-rooms');
  const left = await page.evaluate(async () => {
    // As in Firefox before 126. Otherwise the rooms would also be found without the index.
    const list = indexedDB.databases.bind(indexedDB);
    Object.assign(indexedDB, { databases: undefined });
    await shopPage.forgetAll();
    return list();
  });
  expect(left.filter(({ name }) => name?.includes('/copies/'))).toEqual([]);
});

it('continues the states and epochs that 0.1 stored for tabs, a voter and a device', async () => {
  const page = await restoreProfile('0.1/browser-tabs');
  // The tabs of all clusters share one counter, from which `shared()` took the second epoch.
  const lastEpochs = [
    ['tabs', 2],
    ['voter', 1],
    ['device', 1],
  ] as const;

  for (const [mode, lastEpoch] of lastEpochs) {
    const { epoch, value } = await page.evaluate((given) => shopPage.visitState(given), mode);
    expect(epoch, mode).toBeGreaterThan(lastEpoch);
    expect(value, mode).toEqual({
      items: [...ITEMS, 'jam'],
      reminders: [`${REMINDER} for ${USER}`],
      padding: '',
    });
  }
});

it('keeps the mark of a fence that 0.1 stored in IndexedDB', async () => {
  const page = await restoreProfile('0.1/browser-tabs');
  const fence = await page.evaluateHandle(() => shopPage.fence());
  await expectMarkIntact({
    highestEpoch: () => fence.evaluate((inPage) => inPage.highestEpoch()),
    async open(token: FencingToken) {
      // An error would lose its properties on the way out of the page.
      const refusal = await fence.evaluate(
        (inPage, given) => inPage.open(given).catch(({ verdict }) => ({ verdict })),
        token,
      );
      if (refusal) throw refusal;
    },
  });
});

it('keeps the keys that 0.1 gave a tab and its browser', async () => {
  const page = await restoreProfile('0.1/browser-tabs');
  for (const entry of samples<[string, string]>('0.1/session-storage')) {
    await page.evaluate(([key, value]) => sessionStorage.setItem(key, value), entry);
  }

  expect(await page.evaluate(() => shopPage.tabKey())).toBe('1s3r1at0zka0as0xbs7u3');
  expect(await page.evaluate(() => shopPage.tabKey('éditeur'))).toBe('07lsedl1req35a0ur2zrs');
  expect(await page.evaluate(() => shopPage.browserKey())).toBe('0rf0qmo0d62b3304oagtn');
});

it('watches the sentinel that 0.1 created', async () => {
  const page = await restoreProfile('0.1/browser-tabs');
  expect(await page.evaluate(() => shopPage.share())).toContain('doyen-sentinel');

  // An older tab would take another object store for proof that site data has been cleared.
  const found = await page.evaluate(async () => {
    const request = indexedDB.open('doyen-sentinel');
    await new Promise((resolve) => request.addEventListener('success', resolve));
    return { version: request.result.version, stores: [...request.result.objectStoreNames] };
  });
  expect(found).toEqual({ version: 1, stores: ['0144qtb1k4hxmx1jnxcg9'] });
});

/** Returns a tab in a new profile on disk, which has the databases of a sample. */
async function restoreProfile(name: string): Promise<Page> {
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(site.origin);
  await page.waitForFunction(() => 'shopPage' in globalThis);

  for (const database of samples<Database>(name)) {
    await page.evaluate((sample) => shopPage.restore(sample), database);
  }
  return page;
}
