// Runs the feed guide's first example in real tabs. Orders keep flowing throughout every test.

import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../../test-support/browsers/firefox.ts';
import type { Tab } from '../../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { repeatIf } from '../../../../../../../test-support/repeats.ts';
import { bundleApp } from '../../../../../../../test-support/site.ts';
import { readSnippet } from '../../../../../../../test-support/snippet.mjs';
import { OrderServer } from './order-server.ts';
import type { PageRecord } from './page.ts';

declare const record: PageRecord;
declare const orders: { getSnapshot(): { isLeader: boolean } };

const EVENTUALLY = { timeout: 30_000 };
/** A tab counts as live once it has received this many new orders. */
const NEW_ORDERS = 10;
const ROLES = ['leader', 'follower'] as const;

const guide = (marker: string) => readSnippet('docs/guide/feed.md', marker);
const definition = guide('// orders.ts').replace('`wss://example.com', 'url + `');
const listener = guide('const stop = orders')
  .replace(/^import .*/, '')
  .replace(/onGap: (.*),/, 'onGap: recordGaps($1),');
const contents = `import './page.ts';
  ${definition}
  ${listener}
  globalThis.orders = orders(user.id);`;
const resolveDir = fileURLToPath(new URL('.', import.meta.url));
const app = await bundleApp(new URL('page.ts', import.meta.url), {
  // The package declares that it has no side effects, which would drop the import of page.ts.
  esbuild: {
    entryPoints: [],
    ignoreAnnotations: true,
    stdin: { contents, loader: 'ts', resolveDir },
  },
  html: (path) => (path === '/' ? '<script type="module" src="/stdin.js"></script>' : 'Away'),
  headers: { '/logout': { 'clear-site-data': '"storage"' } },
});

let browser: TestBrowser;
let server: OrderServer;

// Finding a tab's process requires Linux.
describe.runIf(process.platform === 'linux').each([
  { name: 'Chromium', launch: chromium.launch },
  { name: 'Firefox', launch: firefox.launch },
])("the guide's feed in $name", ({ name, launch }) => {
  const isChromium = name === 'Chromium';

  beforeAll(async () => {
    browser = await launch();
    return () => browser.close();
  });

  beforeEach(async () => {
    server = await OrderServer.listen(app);
  });

  afterEach(async () => {
    await server.close();
    await browser.closeTabs();
  });

  it(
    'H21: tabs open, and then one leader closes and the next crashes',
    repeatIf(!isChromium),
    async () => {
      const [first, others] = await pick('leader', await open(4));
      await first.close();
      await expectSettled(others);

      const [second, survivors] = await pick('leader', others);
      await second.kill();
      await expectSettled(survivors);
    },
  );

  // Firefox does not keep these pages in its back/forward cache (B2).
  const outcome = isChromium ? 'restored from the back/forward cache' : 'reloaded';
  it(`H21: a leader and then a follower navigate away, and are ${outcome}`, async () => {
    const tabs = await open(3);

    for (const role of ROLES) {
      const [tab, others] = await pick(role, tabs);
      await tab.navigate(`${server.origin}/away`);
      await expectSettled(others);

      await tab.back();
      await expectSettled(tabs);
      const lifecycle = await tab.evaluate(() => record.lifecycle.splice(0));
      expect(lifecycle.includes('restore'), role).toBe(isChromium);
    }
  });

  it(
    'H21: every tab loads one new snapshot after site data is cleared',
    repeatIf(!isChromium),
    async () => {
      const tabs = await open(3);

      await tabs[0]?.evaluate(async () => void (await fetch('/logout')));
      for (const tab of tabs) {
        await expect.poll(() => tab.evaluate(() => record.lists.length), EVENTUALLY).toBe(2);
      }
      await expectSettled(tabs, [false, true]);
    },
  );

  // Firefox never freezes a tab, and the other cases do not depend on the browser.
  if (!isChromium) return;

  it('H21: a leader and then a follower freeze, and catch up when they thaw', async () => {
    const tabs = (await open(3)) as Tab[];

    for (const role of ROLES) {
      await tabs[0]?.hide();
      const [tab, others] = await pick(role, tabs);
      await tab.freeze();
      await expectLive(others);

      await tab.thaw();
      expect(await tab.evaluate(() => record.lifecycle.splice(0))).toEqual(['freeze']);
      await expectSettled(tabs);
    }
  });

  it('H21: the leader hangs, and catches up afterward', async () => {
    const tabs = await open(3);
    const [leader, others] = await pick('leader', tabs);

    const resume = await (leader as Tab).stopAtBreakpoint();
    await pick('leader', others);
    await expectLive(others);

    await resume();
    await expectSettled(tabs);
  });

  it('H21: every tab reloads at the same time', async () => {
    const tabs = await open(3);
    for (const tab of tabs) await tab.evaluate(() => record.errors.push('Not reloaded'));

    await Promise.all(tabs.map((tab) => tab.navigate(server.origin)));
    await expectSettled(tabs);
  });

  it('H21: a server restart causes no new snapshot, and an expired cursor causes one', async () => {
    const tabs = await open(3);

    server.stop();
    await expect.poll(() => server.refused, EVENTUALLY).toBeGreaterThan(0);
    server.start();
    await expectSettled(tabs);

    server.stop();
    server.expireCursors();
    server.start();
    await expectSettled(tabs, [false, true]);
  });
});

async function open(count: number): Promise<TestTab[]> {
  const tabs: TestTab[] = [];
  while (tabs.length < count) tabs.push(await browser.open(server.origin));

  await expectSettled(tabs);
  return tabs;
}

/** Waits until one of the tabs leads, and returns a tab in that role and then the other tabs. */
function pick<T extends TestTab>(role: (typeof ROLES)[number], tabs: T[]): Promise<[T, T[]]> {
  return vi.waitFor(async () => {
    const isLeader = () => orders.getSnapshot().isLeader;
    const leads = await Promise.all(tabs.map((tab) => tab.evaluate(isLeader)));
    expect(leads.filter(Boolean)).toHaveLength(1);

    const picked = tabs[leads.lastIndexOf(role === 'leader')] as T;
    return [picked, tabs.filter((tab) => tab !== picked)];
  }, EVENTUALLY);
}

/** Checks the tabs' deliveries, before and after any extra connections have closed. */
async function expectSettled(tabs: TestTab[], gaps?: boolean[]): Promise<void> {
  await expectLive(tabs, gaps);
  await expect.poll(() => server.connections, EVENTUALLY).toBe(1);
  await expectLive(tabs, gaps);
}

/**
 * Waits for new orders in each tab, and then checks everything that it has ever received.
 * `gaps` lists the `isExpired` of each expected call to `onGap`.
 */
async function expectLive(tabs: TestTab[], gaps = [false]): Promise<void> {
  const target = server.lastId + NEW_ORDERS;

  for (const tab of tabs) {
    const lastId = () => tab.evaluate(() => record.lists.at(-1)?.at(-1) ?? 0);
    await expect.poll(lastId, EVENTUALLY).toBeGreaterThanOrEqual(target);

    const seen = await tab.evaluate(() => record);
    expect({ gaps: seen.gaps, errors: seen.errors }).toEqual({ gaps, errors: [] });
    for (const ids of seen.lists) expect(ids).toEqual(ids.map((_, index) => index + 1));
  }
}
