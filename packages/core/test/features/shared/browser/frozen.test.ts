import { afterEach, beforeAll, expect, it } from 'vitest';
import type { TestBrowser } from '../../../../../../test-support/browsers/browser.ts';
import { launch } from '../../../../../../test-support/browsers/chromium.ts';
import type { Tab } from '../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../../../test-support/site.ts';
import type { App, Counter } from './lifecycle-app.ts';

declare const app: App;
declare const counter: Counter;

let site: Site;
let browser: TestBrowser<Tab>;

beforeAll(async () => {
  site = await openSite(new URL('lifecycle-app.ts', import.meta.url));
  browser = await launch();
  return async () => {
    await browser.close();
    await site.close();
  };
});

afterEach(() => browser.closeTabs());

it('B8e, H3: a suspended tab does not delay a new one, and its higher version leads once it thaws', async () => {
  const frozen = await browser.open(site.origin);
  await frozen.evaluate(() => {
    app.define('frozen', { version: 2 });
    counter.subscribe();
    return counter.api.who();
  });
  const fresh = await browser.open(site.origin);
  await frozen.freeze();
  await frozen.stop();

  const first = await fresh.evaluate(() => {
    // This is set before discovery's timeout of the same length, so it would fire first.
    const timeout = new Promise((resolve) => setTimeout(resolve, 1500, 'the timeout'));
    app.define('fresh', { version: 1 });
    counter.subscribe();
    return Promise.race([counter.api.who(), timeout]);
  });
  expect(first).toBe('fresh');
  await fresh.evaluate(() => counter.api.add(3));

  frozen.resume();
  await frozen.thaw();
  await frozen.until(() => counter.view().isLeader);
  expect(await fresh.evaluate(() => counter.api.add(1))).toBe(4);
});
