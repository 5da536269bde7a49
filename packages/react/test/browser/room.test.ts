import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
  setUpSignaling,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import type { App } from './app/blank.ts';

declare const app: App;

const openTab = setUpChromium(new URL('app/blank.ts', import.meta.url));
const signalingUrl = setUpSignaling();

/**
 * The guide's component, and a `hotReload()` that has Fast Refresh swap in one that doubles bids.
 */
async function bundle(extraOptions: string): Promise<string> {
  const auction = readSnippet('docs/guide/frameworks.md', 'function Auction')
    .replace('ws://127.0.0.1:8787/v1', signalingUrl())
    // Rendering the committed value lets the tests wait for a commit.
    .replace('const { preview,', 'const { value: preview,')
    .replace('...options,', `...options, ${extraOptions}`);
  const edited = auction
    .replace(/^import .*/gm, '')
    .replace('Auction', 'Edited')
    .replaceAll('definition', 'editedDefinition')
    .replace('{ price, endsAt', '{ price: 2 * price, endsAt');
  return bundleWithEdit(`${auction}${edited}`, 'Auction');
}

/** Renders the component `name`, and adds a `hotReload()` that replaces it with `Edited`. */
async function bundleWithEdit(source: string, name: string): Promise<string> {
  const contents = `${source}
    import { StrictMode } from 'react';
    import refresh from 'react-refresh/runtime';
    refresh.injectIntoGlobalHook(window);
    refresh.register(${name}, 'App');
    globalThis.hotReload = () => {
      refresh.register(Edited, 'App');
      refresh.performReactRefresh();
    };
    // React DOM must load after the hook is in place.
    require('react-dom/client').createRoot(document.body).render(<StrictMode><${name} /></StrictMode>);`;
  const { outputFiles } = await build({
    stdin: { contents, loader: 'tsx', resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    write: false,
    format: 'esm',
    jsx: 'automatic',
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}

async function open(script: string, link = ''): Promise<Page> {
  const tab = await openTab();
  await tab.evaluate((url) => history.replaceState(null, '', url), link);
  await tab.evaluate((code) => app.run(code), script);
  return tab;
}

const bid = (tab: Page, price: number) => tab.getByText(`Bid ${price}`, { exact: true }).click();
const shows = (tab: Page, text: string) =>
  expect.poll(() => tab.textContent('body'), EVENTUALLY).toContain(text);

test("Fast Refresh replaces the actions of the guide's room, which exists only in memory", async () => {
  const tab = await open(await bundle('persist: false,'));
  await bid(tab, 1);
  await shows(tab, 'Bid 2');
  await tab.evaluate('hotReload()');
  await bid(tab, 2);
  await shows(tab, 'Bid 5');
});

test("J2a: Fast Refresh restarts the guide's job with the new code, in the same term", async () => {
  const job = readSnippet('docs/guide/frameworks.md', 'function KeepAlive')
    .replace(/^async function ping.*/ms, '')
    .replace('ping()', "Promise.resolve(runs.push('old ' + node.leadership.epoch))")
    .replace('5000', 'Infinity');
  const edited = job
    .replace(/^import .*/gm, '')
    .replace('KeepAlive', 'Edited')
    .replace('old', 'new');
  const tab = await open(await bundleWithEdit(`globalThis.runs = [];${job}${edited}`, 'KeepAlive'));
  const runs = () => tab.evaluate<string[]>('runs');
  await expect.poll(runs, EVENTUALLY).toHaveLength(1);
  await shows(tab, 'This tab keeps');
  await tab.evaluate('hotReload()');
  const [first = ''] = await runs();
  await expect.poll(runs, EVENTUALLY).toEqual([first, first.replace('old', 'new')]);
});

test('M18b: a lone host keeps its room when it opens a second tab with the same id', async () => {
  const script = await bundle("id: 'host',");
  const host = await open(script);
  await bid(host, 1);
  const refused = host.waitForEvent('console', (message) => message.text().includes('Two nodes'));
  const second = await open(script, host.url());
  await refused;
  await bid(host, 2);
  await shows(host, 'Bid 3');
  await shows(second, '0 online');
  await host.close();
  await shows(second, 'Bid 3');
});
