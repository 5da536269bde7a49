import type { BrowserContext, Page } from 'playwright-core';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { launchHeadless } from '../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../test-support/site.ts';
import { App } from './app/app.ts';

const html = renderToString(createElement(App));
const site = await openSite(new URL('app/main.ts', import.meta.url), {
  // React reports hydration mismatches in development builds.
  esbuild: { define: { 'process.env.NODE_ENV': '"development"' } },
  html: () =>
    `<!doctype html><link rel="icon" href="data:,"><main>${html}</main><script type="module" src="/main.js"></script>`,
  headers: { '/logout': { 'clear-site-data': '"storage"' } },
});
const errors: string[] = [];
let context: BrowserContext;

beforeAll(async () => {
  const browser = await launchHeadless();
  context = await browser.newContext();
});
beforeEach(() => errors.splice(0));
afterAll(async () => {
  await context.browser()?.close();
  await site.close();
});

async function open(hash = ''): Promise<Page> {
  const page = await context.newPage();
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) errors.push(message.text());
  });
  page.on('pageerror', ({ message }) => errors.push(message));
  await page.goto(`${site.origin}/${hash}`);
  return page;
}

const buttons = (page: Page): Promise<string[]> => page.locator('button').allTextContents();

test('server rendering shows the initial state', () => {
  expect(html.match(/waits: 0/g)).toHaveLength(2);
});

test('two components in StrictMode share a node, call the leader and survive failover', async () => {
  const first = await open();
  await expect.poll(() => buttons(first)).toEqual(['leads: 0', 'leads: 0']);
  const second = await open();
  await expect.poll(() => buttons(second)).toEqual(['follows: 0', 'follows: 0']);
  await second.locator('button').first().click();
  await expect.poll(() => buttons(first)).toEqual(['leads: 1', 'leads: 1']);
  await expect.poll(() => buttons(second)).toEqual(['follows: 1', 'follows: 1']);
  await first.close();
  await expect.poll(() => buttons(second)).toEqual(['leads: 1', 'leads: 1']);
  await second.locator('button').last().click();
  await expect.poll(() => buttons(second)).toEqual(['leads: 2', 'leads: 2']);
  await second.close();
  expect(errors).toEqual([]);
});

test('the node leaves on the last unmount, and a new one joins on the next mount', async () => {
  const first = await open();
  await expect.poll(() => buttons(first)).toEqual(['leads: 0', 'leads: 0']);
  const second = await open();
  await expect.poll(() => buttons(second)).toEqual(['follows: 0', 'follows: 0']);
  await first.locator('input').click();
  await expect.poll(() => buttons(second)).toEqual(['leads: 0', 'leads: 0']);
  await first.locator('input').click();
  await expect.poll(() => buttons(first)).toEqual(['follows: 0', 'follows: 0']);
  const locks = () => first.evaluate(async () => (await navigator.locks.query()).held ?? []);
  // One lock per page, the leader's, its successor's, and the marker of a leader without a value.
  await expect.poll(locks).toHaveLength(5);
  expect(errors).toEqual([]);
});

test('an error from join() is thrown from the hook, for an error boundary', async () => {
  const page = await open('#%0A');
  await expect.poll(() => errors.join()).toContain('cluster must be');
  expect(await buttons(page)).toEqual([]);
});

test('a node that fails after joining reaches the error boundary', async () => {
  const page = await open('#cleared');
  await expect.poll(() => buttons(page)).toEqual(['leads: 0', 'leads: 0']);
  await open('logout#cleared');
  expect(await page.getByRole('alert').textContent({ timeout: 10_000 })).toBe('storage-cleared');
  expect(await buttons(page)).toEqual([]);
});
