import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  EVENTUALLY,
  hang,
  setUpChromium,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../test-support/snippet.ts';
import type { App } from './app/blank.ts';

declare const app: App;

const MOUNT = `
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
createRoot(document.body).render(<StrictMode><Orders /></StrictMode>);
`;

const { outputFiles } = await build({
  stdin: {
    contents: readSnippet('packages/react/README.md', 'function Orders') + MOUNT,
    loader: 'tsx',
    resolveDir: fileURLToPath(new URL('.', import.meta.url)),
  },
  bundle: true,
  write: false,
  format: 'esm',
  jsx: 'automatic',
  conditions: ['doyen-source'],
});

const openTab = setUpChromium(new URL('app/blank.ts', import.meta.url));

const mount = (tab: Page) => tab.evaluate((code) => app.run(code), outputFiles[0]?.text ?? '');
const click = (tab: Page) => tab.locator('button').dispatchEvent('click');
const shows = (tab: Page, text: RegExp) =>
  expect.poll(() => tab.locator('button').textContent(), EVENTUALLY).toMatch(text);

test('L9: the README component shares its count and keeps it when the leader closes', async () => {
  const [first, second] = [await openTab(), await openTab()];
  await mount(first);
  await shows(first, /^0 orders, kept here/);
  await click(first);
  await mount(second);
  await shows(second, /^1 orders, kept elsewhere/);
  await click(second);
  for (const tab of [first, second]) await shows(tab, /^2 orders/);
  await first.close();
  await shows(second, /^2 orders, kept here/);
  await click(second);
  await shows(second, /^3 orders/);
});

test('L9: the README component counts from 50 to 51 when a new tab replaces a busy one', async () => {
  const [first, second] = [await openTab(), await openTab()];
  await mount(first);
  await shows(first, /kept here/);
  await first.locator('button').evaluate((button: HTMLElement) => {
    for (let clicks = 0; clicks < 50; clicks += 1) button.click();
  });
  await shows(first, /^50 orders/);
  const unblock = await hang(first);
  const busy = sleep(6000);
  await mount(second);
  await shows(second, /kept here/);
  await click(second);
  await busy.then(unblock);
  for (const tab of [first, second]) await shows(tab, /^51 orders/);
});
