import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite, type Site } from '../../../../../test-support/site.ts';
import { WORKER_SCRIPT } from '../../../src/engines/tabs/index.ts';
import type { StrictPage } from './app/strict.ts';

declare const page: StrictPage;

const SCRIPT = '/doyen-timers.js';
const HTML = '<!doctype html><title>Strict</title><script type="module" src="/strict.js"></script>';

let site: Site;
let chromium: ChromiumFixture;

beforeAll(async () => {
  site = await openSite(new URL('app/strict.ts', import.meta.url), {
    html: (path) => (path === SCRIPT ? WORKER_SCRIPT : HTML),
    headers: {
      '/': { 'content-security-policy': "default-src 'self'" },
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
