import type { ServerResponse } from 'node:http';
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, expect, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../../../test-support/browsers/chromium-fixture.ts';
import type { Site } from '../../../../../../../test-support/site.ts';
import type { StoragePage } from './page.ts';
import { serve } from './site.ts';
import type { Backend } from './worker.ts';

declare const page: StoragePage;

let site: Site;
let browser: ChromiumFixture;
const blocked: ServerResponse[] = [];

beforeAll(async () => {
  site = await serve((response) => blocked.push(response));
  browser = await ChromiumFixture.launch(site.origin);
  return async () => {
    await browser.close();
    await site.close();
  };
});

afterEach(async () => {
  await browser.closeTabs();
  blocked.length = 0;
  expect(browser.pageErrors.splice(0)).toEqual([]);
});

const shows = (tab: Page, view: object) =>
  expect.poll(() => tab.evaluate(() => page.view()), EVENTUALLY).toMatchObject(view);

/**
 * Blocks a leader's page and worker. The worker will write as soon as `unblockWorker()` is called.
 */
async function blockLeader(backend: Backend, origin = site.origin) {
  const leader = await browser.open(`${origin}/?backend=${backend}`);
  await shows(leader, { status: 'ready' });
  const next = await browser.open(`${origin}/?backend=${backend}`);
  await shows(next, { status: 'ready' });
  const [worker] = leader.workers();
  const exited = new Promise((resolve) => worker?.once('close', resolve));
  await next.evaluate(() => page.succeed());
  await leader.evaluate(() => void page.api.writeLate().catch(() => undefined));
  await expect.poll(() => blocked, EVENTUALLY).toHaveLength(1);
  await leader.evaluate(() => void setTimeout(page.block));
  await expect.poll(() => blocked, EVENTUALLY).toHaveLength(2);
  return {
    next,
    unblockWorker: () => blocked[0]?.end(),
    async expectConfirmedWrite() {
      expect(await next.evaluate(() => page.succession)).toBe('stored');
      blocked[1]?.end();
      await exited;
      expect(await leader.evaluate(() => page.api.read())).toBe('confirmed');
      await shows(next, { status: 'ready', code: null, isLeader: true });
    },
  };
}

it.each(['indexed-db', 'file'] as const)(
  'H9, H9c: waits for a blocked worker that has used storage, and says so (%s)',
  async (backend) => {
    const { next, unblockWorker, expectConfirmedWrite } = await blockLeader(backend);
    await shows(next, { status: 'connecting', code: 'storage-locked' });
    await expect(next.evaluate(() => page.api.read(undefined, { timeoutMs: 50 }))).rejects.toThrow(
      "waiting for the previous leader's worker",
    );
    unblockWorker();
    await expectConfirmedWrite();
  },
);

it('H9a: a write to Cache Storage waits for the blocked worker', async () => {
  const { next, unblockWorker, expectConfirmedWrite } = await blockLeader('cache');
  await shows(next, { status: 'ready', isLeader: true });
  expect(await next.evaluate(() => page.api.read())).toBeUndefined();
  unblockWorker();
  await expectConfirmedWrite();
});

it.each([
  ['idle', 'origin'],
  ['on-abort', 'origin'],
  ['indexed-db', 'insecureOrigin'],
] as const)(
  'H9b: a worker that nobody has waited for cannot commit (%s, %s)',
  async (backend, origin) => {
    const { next, unblockWorker, expectConfirmedWrite } = await blockLeader(backend, site[origin]);
    expect(await next.evaluate(() => page.succession)).toBe('stored');
    unblockWorker();
    // Once its page wakes, the worker is terminated, perhaps before it has tried to write.
    await next.waitForTimeout(500);
    await expectConfirmedWrite();
  },
);

it('H9: a blocked worker that stores nothing does not hold up its successor', async () => {
  const { next } = await blockLeader('memory');
  expect(await next.evaluate(() => page.succession)).toBe('stored');
});
