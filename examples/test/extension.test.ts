// Runs the guide's content script in a real unpacked extension, and updates it under an open tab.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { chromium, type Page } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { chromiumOptions } from '../../test-support/browsers/chromium-options.mjs';
import { Site } from '../../test-support/site.ts';
import { readSnippet } from '../../test-support/snippet.mjs';
import { PATIENTLY } from '../common/tabs.ts';

const SNIPPET = readSnippet('docs/guide/lifecycle.md', 'chrome.storage');
/** A content script has its own globals, so the test talks to it through the DOM. */
const BRIDGE = `
  chrome.storage.local.set({ theme: 'dark' });
  settings.subscribe(({ status }) => (document.body.dataset.status = status));
  document.addEventListener('ask', async () => {
    const detail = await settings.api.theme().then(({ theme }) => theme, ({ message }) => message);
    document.dispatchEvent(new CustomEvent('answer', { detail }));
  });`;

const folder = await mkdtemp(path.join(tmpdir(), 'doyen-extension-'));
const site = await Site.listen((_, response) =>
  response.setHeader('content-type', 'text/html').end('<body>A site'),
);
// The headless shell cannot load extensions.
const context = await chromium.launchPersistentContext('', {
  ...chromiumOptions('--enable-unsafe-extension-debugging'),
  ignoreDefaultArgs: ['--disable-extensions'],
});
const session = await context.browser()?.newBrowserCDPSession();
afterAll(async () => {
  await context.close();
  await site.close();
  await rm(folder, { recursive: true });
});

async function bundle(contents: string): Promise<string> {
  const resolveDir = fileURLToPath(new URL('../../docs', import.meta.url));
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts', resolveDir },
    bundle: true,
    write: false,
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}

let release = 0;

/** Installs the extension, or replaces the installed one. */
async function install(code: string): Promise<void> {
  release += 1;
  const manifest = `{
    "manifest_version": 3, "name": "Settings", "version": "${release}", "permissions": ["storage"],
    "content_scripts": [
      { "matches": ["http://127.0.0.1/*"], "js": ["content.js"], "run_at": "document_end" }
    ]
  }`;
  await writeFile(path.join(folder, 'manifest.json'), manifest);
  const script = await bundle(`${code}${BRIDGE} document.body.dataset.release = ${release};`);
  await writeFile(path.join(folder, 'content.js'), script);
  await session?.send('Extensions.loadUnpacked', { path: folder });
}

async function open(): Promise<Page> {
  const page = await context.newPage();
  onTestFinished(() => page.close());
  // Chromium registers content scripts some time after it reports the extension as loaded.
  const load = () => page.goto(site.origin).then(() => page.getAttribute('body', 'data-release'));
  await expect.poll(load, PATIENTLY).toBe(`${release}`);
  await page.waitForSelector('[data-status=ready]');
  return page;
}

const ask = (page: Page) =>
  page.evaluate(`new Promise((resolve) => {
    document.addEventListener('answer', ({ detail }) => resolve(detail), { once: true });
    document.dispatchEvent(new Event('ask'));
  })`);

it('an orphaned content script keeps leading, until an update raises the version', async () => {
  await install(SNIPPET);
  const old = await open();
  expect(await ask(old)).toBe('dark');

  await install(SNIPPET);
  const sameVersion = await open();
  await expect.poll(() => ask(sameVersion), PATIENTLY).toContain('Extension context invalidated');

  await install(SNIPPET.replace('version: 1', 'version: 2'));
  const updated = await open();
  await expect.poll(() => ask(updated), PATIENTLY).toBe('dark');
  await expect.poll(() => ask(old), PATIENTLY).toBe('dark');
});

it("the site's own script can find the resource and call it", async () => {
  await install(SNIPPET);
  const page = await open();
  const locks = await page.evaluate('navigator.locks.query().then(JSON.stringify)');
  expect(locks).toContain('my-extension');
  await page.addScriptTag({
    content: await bundle(`
      import { shared } from '@doyen/core/shared';
      globalThis.stolen = shared('my-extension/settings', () => ({}), { keyed: false }).api.theme();`),
  });
  expect(await page.evaluate('stolen')).toEqual({ theme: 'dark' });
});
