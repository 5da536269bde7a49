import { expect, it, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../../../test-support/browsers/disk-profiles.ts';
import { samples } from '../../../../../test-support/formats/samples.ts';
import { openSite } from '../../../../../test-support/site.ts';
import type { App, Database } from './app.ts';

declare const app: App;

it('continues from what 0.1 stored in IndexedDB', async () => {
  const site = await openSite(new URL('app.ts', import.meta.url));
  onTestFinished(() => site.close());
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  // By the real date, the saved copy would expire 30 days after it was recorded.
  await page.clock.setSystemTime('2026-01-02');
  await page.goto(site.origin);
  await page.waitForFunction(() => 'app' in globalThis);
  for (const database of samples<Database>('0.1/indexed-db'))
    await page.evaluate((sample) => app.restore(sample), database);

  const { tabs, devices, quorum } = await page.evaluate(() => app.add('jam'));
  for (const { items } of [tabs, devices, quorum]) expect(items).toEqual(['milk', 'tea', 'jam']);
  for (const { epoch } of [tabs, quorum]) expect(epoch).toBeGreaterThan(1);
  expect(await page.evaluate(() => app.browserKey())).toBe('0awpd6a0c8lyd90xwzya7');
  expect(await page.evaluate(async () => (await app.fence()).highestEpoch())).toBe(7);
});
