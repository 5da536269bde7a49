import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../../../test-support/browsers/chromium-fixture.ts';
import { bundleApp, Site } from '../../../../../../../test-support/site.ts';
import type { StartupPage } from './page.ts';

declare const page: StartupPage;

let site: Site;
let browser: ChromiumFixture;
/** Each function lets one request for the worker's script proceed. */
const downloads: (() => void)[] = [];
let migrationMs = 0;

beforeAll(async () => {
  const entryPoints = ['page.ts', 'worker.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  const app = await bundleApp(new URL('page.ts', import.meta.url), { esbuild: { entryPoints } });
  site = await Site.listen((request, response) => {
    if (request.url === '/worker.js') downloads.push(() => app(request, response));
    else if (request.url === '/migrate') setTimeout(() => response.end(), migrationMs);
    else app(request, response);
  });
  browser = await ChromiumFixture.launch(site.origin);
  return async () => {
    await browser.close();
    await site.close();
  };
});

afterEach(async () => {
  await browser.closeTabs();
  downloads.length = migrationMs = 0;
  expect(browser.pageErrors.splice(0)).toEqual([]);
});

it('H8a: a download that outlasts openTimeoutMs is reported, happens once, and then works', async () => {
  const url = `${site.origin}/?openTimeoutMs=4000`;
  const [leader, follower] = [await browser.open(url), await browser.open(url)];
  const patient = follower.evaluate(() => page.ping(60_000));
  for (const tab of [leader, follower]) {
    await expect
      .poll(() => tab.evaluate(() => page.view()), EVENTUALLY)
      .toEqual({ status: 'connecting', code: 'worker-failed' });
  }
  expect(await follower.evaluate(() => page.ping(100))).toEqual({
    code: 'timeout',
    message: expect.stringMatching(/did not call expose\(\).*still downloading/),
  });

  // The factory then blocks for longer than workerHangTimeoutMs.
  migrationMs = 1500;
  downloads[0]?.();
  expect(await patient).toBe('pong');
  await expect
    .poll(() => follower.evaluate(() => page.view()), EVENTUALLY)
    .toEqual({ status: 'ready' });
  expect(downloads).toHaveLength(1);
});

it('H8a: a download that stalls is given up, and the next one works', async () => {
  const tab = await browser.open(`${site.origin}/?openTimeoutMs=500`);
  expect(await tab.evaluate(() => page.ping(60_000))).toMatchObject({ code: 'worker-failed' });
  await expect
    .poll(() => {
      for (const download of downloads.splice(0)) download();
      return tab.evaluate(() => page.view());
    }, EVENTUALLY)
    .toEqual({ status: 'ready' });
});
