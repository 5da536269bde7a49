import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  hang,
} from '../../../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite, type Site } from '../../../../../../../test-support/site.ts';
import type { WorkerPage } from './page.ts';

declare const page: WorkerPage;

let site: Site;
let browser: ChromiumFixture;

beforeAll(async () => {
  const entryPoints = ['page.ts', 'database.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  site = await openSite(new URL('page.ts', import.meta.url), { esbuild: { entryPoints } });
  browser = await ChromiumFixture.launch(site.origin, 'page');
  return async () => {
    await browser.close();
    await site.close();
  };
});

afterEach(async () => {
  await browser.closeTabs();
  expect(browser.pageErrors.splice(0)).toEqual([]);
});

const view = (tab: Page) =>
  tab.evaluate(() => {
    const snapshot = page.db.getSnapshot();
    return { ...snapshot, error: snapshot.error?.message };
  });
const shows = (tab: Page, value: number) =>
  expect
    .poll(() => view(tab), EVENTUALLY)
    .toMatchObject({ status: 'ready', value, error: undefined });
const append = (tab: Page) => tab.evaluate(() => page.db.api.append());

describe.each(['origin', 'insecureOrigin'] as const)('inWorker() on the %s', (origin) => {
  const size = (bytes: number) => (origin === 'origin' ? bytes : 'no OPFS');

  async function open(key: string): Promise<Page> {
    const tab = await browser.open(`${site[origin]}/?key=${key}`);
    await shows(tab, 0);
    return tab;
  }

  /** Like the browser's settings. The Clear-Site-Data header has no effect on plain HTTP. */
  async function clearSiteData(tab: Page): Promise<void> {
    const session = await tab.context().newCDPSession(tab);
    await session.send('Storage.clearDataForOrigin', { origin: site[origin], storageTypes: 'all' });
  }

  it.each(['none', 'follower', 'leader'] as const)(
    'B8c: starts over after site data is cleared (hung tab: %s)',
    async (role) => {
      // A failover first, so that the old worker does not have the lowest possible epoch.
      const [first, leader] = [await open(role), await open(role)];
      await first.close();
      await expect.poll(() => view(leader), EVENTUALLY).toMatchObject({ isLeader: true });
      const follower = await open(role);
      await follower.evaluate(() => page.db.api.publish(9));
      expect(await append(follower)).toBe(size(1));

      const awake = role === 'leader' ? follower : leader;
      const unblock = role === 'none' ? undefined : await hang({ leader, follower }[role]);
      await clearSiteData(awake);
      await shows(awake, 0);
      const late = await open(role);
      expect([await append(awake), await append(late)]).toEqual([size(1), size(2)]);

      await unblock?.();
      const tabs = [leader, follower, late];
      for (const tab of tabs) await shows(tab, 0);
      for (const [index, tab] of tabs.entries()) expect(await append(tab)).toBe(size(3 + index));
      await late.evaluate(() => page.db.api.publish(1));
      for (const tab of tabs) await shows(tab, 1);
      const views = await Promise.all(tabs.map(view));
      expect(views.filter(({ isLeader }) => isLeader)).toHaveLength(1);
    },
  );
});
