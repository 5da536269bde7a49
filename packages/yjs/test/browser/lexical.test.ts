import { readFileSync } from 'node:fs';
import { transform } from 'esbuild';
import type { Page } from 'playwright-core';
import { beforeEach, expect, it } from 'vitest';
import { EVENTUALLY, setUpChromium } from '../../../../test-support/browsers/chromium-fixture.ts';
import { closeDatabases } from '../../../../test-support/browsers/close-databases.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { type RealServer, serve } from '../real-server.ts';
import type { app as lexicalApp } from './app/lexical-guide.ts';

declare const app: typeof lexicalApp;

/** Nothing listens here, and Chromium refuses to try. */
const OFFLINE = 'ws://127.0.0.1:1';
const openTab = setUpChromium(new URL('app/lexical-guide.ts', import.meta.url));
const KEEP_COPY = readFileSync(
  new URL('../../../../examples/yjs-editor/keep-copy.ts', import.meta.url),
  'utf8',
);

let server: RealServer;
beforeEach(async () => {
  server = await serve();
  return () => server.close();
});

/** Mounts an editor with the guide's factory. Only the port differs. */
async function mount(tab: Page, id: string, url = server.url): Promise<Page> {
  const source = (KEEP_COPY + readSnippet('docs/guide/yjs.md', 'providerFactory'))
    .replace(/^import .*$|^export /gm, '')
    .replace('ws://localhost:1234', url);
  const { code } = await transform(source, { loader: 'ts' });
  await tab.addScriptTag({ content: code });
  await tab.evaluate((value) => app.mount(value), id);
  return tab;
}

/** Each document repeats one letter, so the position of the caret does not matter. */
const type = (tab: Page, letter: string) => tab.getByRole('textbox').press(letter);

function expectText(tab: Page, text: string): Promise<void> {
  return expect.poll(() => tab.getByRole('textbox').textContent(), EVENTUALLY).toBe(text);
}

it("the guide's Lexical factory shows saved text, and syncs two documents in two tabs", async () => {
  const first = await mount(await openTab(), 'letter');
  const second = await mount(await openTab(), 'notes', OFFLINE);
  await type(second, 'b');
  await second.evaluate(() => app.unmount());
  await mount(second, 'notes', OFFLINE);
  await expectText(second, 'b');
  await second.reload();
  await mount(second, 'notes');
  await expectText(second, 'b');
  await type(second, 'b');
  await type(first, 'a');

  // Another profile can only get the text from the server.
  const outsider = await mount(await openTab('outside'), 'notes');
  await expectText(outsider, 'bb');
  await outsider.evaluate(() => app.unmount());
  await expectText(await mount(outsider, 'letter'), 'a');

  for (const tab of [first, second, outsider]) await tab.evaluate(() => app.unmount());
  await expect.poll(() => server.open, EVENTUALLY).toBe(0);
  const locks = () => first.evaluate(() => navigator.locks.query());
  await expect.poll(locks, EVENTUALLY).toEqual({ held: [], pending: [] });
});

it("the guide's Lexical editor keeps syncing after its database has closed", async () => {
  const tab = await mount(await openTab(), 'notes');
  const outsider = await mount(await openTab('outside'), 'notes');
  await type(tab, 'a');
  await expectText(outsider, 'a');

  await closeDatabases(tab);
  for (const text of ['aa', 'aaa']) {
    await type(tab, 'a');
    await expectText(outsider, text);
  }
});

it("Y23: the guide's Lexical editor keeps syncing after a listener has thrown", async () => {
  const tab = await mount(await openTab(), 'notes');
  const outsider = await mount(await openTab('outside'), 'notes');
  await tab.evaluate(`
    globalThis.errors = [];
    addEventListener('error', (event) => (errors.push(event.error.name), event.preventDefault()));
    yjsDocMap.get('notes').once('update', () => JSON.parse('{'));`);

  for (const text of ['a', 'aa', 'aaa']) {
    await type(tab, 'a');
    await expectText(outsider, text);
  }
  expect(await tab.evaluate('errors')).toEqual(['SyntaxError']);
});
