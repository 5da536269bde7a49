import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite, type Site } from '../../../../../../test-support/site.ts';
import { WORKER_SCRIPT } from '../../../../src/engines/tabs/index.ts';
import type { StrictPage } from './app/strict.ts';

declare const page: StrictPage;

const SCRIPT = '/doyen-timers.js';
const HTML = '<!doctype html><title>Strict</title><script type="module" src="/strict.js"></script>';
const TRUSTED_TYPES = "default-src 'self'; require-trusted-types-for 'script'";

let site: Site;
let chromium: ChromiumFixture;

beforeAll(async () => {
  const entryPoints = ['app/strict.ts', 'app/strict-worker.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  site = await openSite(new URL('app/strict.ts', import.meta.url), {
    esbuild: { entryPoints },
    html: (path) => (path === SCRIPT ? WORKER_SCRIPT : HTML),
    headers: {
      '/': { 'content-security-policy': "default-src 'self'" },
      '/own-policy': { 'content-security-policy': `${TRUSTED_TYPES}; trusted-types app` },
      '/blob': {
        'content-security-policy': `${TRUSTED_TYPES}; trusted-types app doyen; worker-src 'self' blob:`,
      },
      '/strict-worker.js': { 'content-security-policy': `${TRUSTED_TYPES}; trusted-types 'none'` },
      [SCRIPT]: { 'content-type': 'text/javascript' },
    },
  });
  chromium = await ChromiumFixture.launch(site.origin);
});

afterAll(async () => {
  await chromium.close();
  await site.close();
});

afterEach(async () => {
  await chromium.closeTabs();
  expect(chromium.pageErrors.splice(0)).toEqual([]);
});

test('B3a: a strict policy blocks the default timer worker of the tabs engine', async () => {
  const tab = await chromium.open();
  await tab.evaluate(() => page.join());
  await expect
    .poll(() => tab.evaluate(() => page.seen), EVENTUALLY)
    .toEqual({ ticks: 0, faults: ['no-worker-timers'], violations: ['blob'] });
});

test.each(['join', 'shared'] as const)(
  'B3b: %s() uses a served timer worker under a strict policy',
  async (start) => {
    const tab = await chromium.open();
    await tab.evaluate((url) => page.useScript(url), SCRIPT);
    await tab.evaluate((name) => page[name](), start);
    await expect.poll(() => tab.evaluate(() => page.seen.ticks), EVENTUALLY).toBeGreaterThan(1);
    expect(await tab.evaluate(() => page.seen)).toMatchObject({ faults: [], violations: [] });
  },
);

test.each([
  { path: '/blob', timers: undefined },
  { path: '/own-policy', timers: SCRIPT },
])('B3c: Trusted Types cause no violation with the setup at $path', async ({ path, timers }) => {
  const tab = await chromium.open(site.origin + path);
  await tab.evaluate(() => page.watchWorkers());
  expect(await tab.evaluate((url) => page.useOwnPolicy(url), timers)).toBe('pong');
  await tab.evaluate(() => page.join());
  await expect.poll(() => tab.evaluate(() => page.seen.ticks), EVENTUALLY).toBeGreaterThan(1);
  expect(await tab.evaluate(() => page.seen)).toMatchObject({ faults: [], violations: [] });
});

test('B3c: the warning names the policy that the page has to allow', async () => {
  const tab = await chromium.open(`${site.origin}/own-policy`);
  const warning = tab.waitForEvent('console', (message) => message.type() === 'warning');
  await tab.evaluate(() => page.shared());
  expect((await warning).text()).toMatch(/worker-src blob:.*add "doyen" to "trusted-types"/);
});
