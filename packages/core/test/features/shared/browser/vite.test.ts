import { EventEmitter, once } from 'node:events';
import { mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../../../test-support/snippet.mjs';

/** What the page last passed to `render()`. */
declare const rendered: unknown;

let root: string;
let vite: ViteDevServer;
let browser: ChromiumFixture;
const warnings: string[] = [];
/** Emits a file's name once Vite has worked out which modules its change affects. */
const updates = new EventEmitter();

const IMPORT = `import { shared } from '@doyen/core/shared';`;
/** What the socket snippets assume. This `render()` collects the messages. */
const LISTENING = `const button = document.body, refetch = () => render('gap');
  const render = (message) => { rendered = [...(rendered ?? []), message]; };
  const console = { ...globalThis.console, log: render, warn: refetch };`;
const listeningAs = (user: string) => `${LISTENING} globalThis.userId = '${user}';`;
const output = (tab: Page) => expect.poll(() => tab.evaluate(() => rendered), EVENTUALLY);

beforeAll(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), 'doyen-vite-')));
  // One file, as Vite prebundles an installed package.
  const outfile = join(root, 'doyen.js');
  const stdin = {
    contents: `export * from '@doyen/core/shared'; export { join } from '@doyen/core/tabs';`,
    resolveDir: import.meta.dirname,
  };
  await build({ stdin, bundle: true, format: 'esm', conditions: ['doyen-source'], outfile });
  await writeFile(
    join(root, 'index.html'),
    '<!doctype html><script>var rendered, render = (value) => { rendered = value; };</script>',
  );
  vite = await createServer({
    root,
    configFile: false,
    logLevel: 'silent',
    resolve: { alias: { '@doyen/core/shared': outfile, '@doyen/core/tabs': outfile } },
    plugins: [{ name: 'updates', hotUpdate: ({ file }) => void updates.emit(basename(file)) }],
    optimizeDeps: { noDiscovery: true },
    // The watcher would otherwise drop an edit that closely follows another.
    server: {
      host: '127.0.0.1',
      port: 0,
      watch: { awaitWriteFinish: { stabilityThreshold: 100 } },
    },
  });
  await vite.listen();
  await untilWatching();
  browser = await ChromiumFixture.launch(vite.resolvedUrls?.local[0] ?? '', 'render');
});

afterEach(async () => {
  await browser.closeTabs();
  warnings.length = 0;
  expect(browser.pageErrors.splice(0)).toEqual([]);
});

afterAll(async () => {
  await browser?.close();
  await vite?.close();
  await rm(root, { recursive: true, force: true });
});

/** The watcher never reports a file that is written while it is still starting. */
async function untilWatching(): Promise<void> {
  const onUpdate = vi.fn();
  updates.once('probe.js', onUpdate);
  const isNoticed = async () => {
    if (onUpdate.mock.calls.length > 0) return true;
    await writeFile(join(root, 'probe.js'), `// ${Date.now()}`);
    return false;
  };
  // Vite reports a file only once it has stopped changing.
  await vi.waitUntil(isNoticed, { ...EVENTUALLY, interval: 500 });
}

/**
 * Writes a file, and waits until Vite has noticed. If a page imported a new file before the watcher
 * reported it, Vite would take the report for an edit, and reload the page.
 */
async function write(file: string, text: string): Promise<void> {
  await Promise.all([once(updates, file), writeFile(join(root, file), text)]);
}

/** A full page reload would not import `file` again, so it cannot pass for a hot reload. */
async function open(file: string): Promise<Page> {
  const tab = await browser.open();
  tab.on('console', (message) => {
    if (/defined twice|hot reload/.test(message.text())) warnings.push(message.text());
  });
  await tab.evaluate(`import('/${file}').then(() => {})`);
  return tab;
}

it('H2: after a hot reload the new code leads, keeps the value and does not warn', async () => {
  const edit = (body: string, version = 0) =>
    write(
      'feed.js',
      `${IMPORT}
      import { define } from './helper.js';
      define('indirect', () => {});
      export const feed = shared('feed', ({ publish, previous }) => { ${body} }, { keyed: false, initial: '', version: ${version} });
      import.meta.hot.accept();`,
    );
  await write('helper.js', `${IMPORT} export const define = (...args) => shared(...args);`);
  await write('main.js', `import { feed } from './feed.js'; feed.subscribe(render);`);
  await edit(`publish('a')`);
  const tabs = [await open('main.js'), await open('main.js')];
  const allShow = (snapshot: object) =>
    Promise.all(tabs.map((tab) => output(tab).toMatchObject(snapshot)));
  await allShow({ status: 'ready', value: 'a' });
  await edit(`publish(previous[0] + 'b')`);
  await allShow({ status: 'ready', value: 'ab' });
  await edit('typo()');
  await allShow({ status: 'error', value: 'ab' });
  await edit(`publish('fixed')`);
  await allShow({ status: 'ready', value: 'fixed' });
  await edit(`publish('newer')`, 1);
  await allShow({ status: 'ready', value: 'newer', isOutdated: false });
  expect(warnings).toEqual([]);
  expect(new Set(browser.pageErrors.splice(0))).toEqual(new Set(['typo is not defined']));
});

it("J6: the guide's module stops its old job and listener when a component imports it", async () => {
  const edit = (version: number) =>
    write(
      'mail.ts',
      `import { jobs, orders } from './orders.js';
      const checkMail = ({ signal }) => {
        jobs.add(${version});
        signal.onabort = () => jobs.delete(${version});
      };
      const userId = 'ada';
      const addOrder = (id) => render([...(rendered ?? []), 'v${version} got ' + id]);
      const loadOrders = () => ${version - 1};
      ${readSnippet('docs/guide/lifecycle.md', 'import.meta.hot')}`,
    );
  await write(
    'orders.js',
    `import { sharedFeed } from '@doyen/core/shared';
    export const jobs = new Set();
    export const orders = sharedFeed('orders', ({ emit }) => ({ add: (id) => emit(id, id) }));
    Object.assign(globalThis, { jobs, orders: orders('ada') });`,
  );
  // The plugins for React, Vue and Svelte make each component accept its own updates.
  await write('component.js', `import './mail.ts'; import.meta.hot.accept();`);
  await edit(1);
  const tab = await open('component.js');
  const jobs = () => expect.poll(() => tab.evaluate('[...jobs]'), EVENTUALLY);

  await jobs().toEqual([1]);
  await tab.evaluate('orders.api.add(1)');
  await output(tab).toEqual(['v1 got 1']);

  await edit(2);
  await jobs().toEqual([2]);
  await tab.evaluate('orders.api.add(2)');
  await output(tab).toEqual(['v1 got 1', 'v2 got 2']);

  await write('component.js', 'import.meta.hot.accept();');
  await jobs().toEqual([]);
  expect(warnings).toEqual([]);
});

it('H2: two definitions of one name warn, in one module or in two', async () => {
  const define = (value: number) =>
    `shared('twice', ({ publish }) => publish(${value}), { keyed: false })`;
  await write('first.js', `${IMPORT} ${define(1)}.subscribe(render);`);
  await write('second.js', `${IMPORT} import './first.js'; ${define(2)}; ${define(3)};`);
  await output(await open('second.js')).toMatchObject({ value: 3 });
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining('shared("twice")')));
});

it("the README's chat keeps one socket for all tabs, across a failover", async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  let connections = 0;
  server.on('connection', (socket) => {
    socket.send(`greeting ${++connections}`);
    socket.on('message', (text) => socket.send(String(text)));
  });
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const snippet = readSnippet('README.md', "shared('chat'").replace('wss://example.com', url);
  await write('feed.ts', `${listeningAs('ada')}\n${snippet}`);
  const leader = await open('feed.ts');
  await output(leader).toEqual(['greeting 1']);
  const followers = [await open('feed.ts'), await open('feed.ts')];
  await followers[1]?.dispatchEvent('body', 'click');
  for (const tab of followers) await output(tab).toEqual(['Hello']);
  await leader.close();
  for (const tab of followers) await output(tab).toEqual(['Hello', 'gap', 'greeting 2']);
  await expect.poll(() => server.clients.size, EVENTUALLY).toBe(1);
  expect(connections).toBe(2);
});

it("the README's chat gives Bob a socket of his own beside Ada's tab", async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  server.on('connection', (socket, { url }) => {
    const user = new URL(String(url), 'ws://localhost').searchParams.get('user');
    socket.send(`for ${user}`);
    socket.on('message', (text) => socket.send(`${text} from ${user}`));
  });
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const snippet = readSnippet('README.md', "shared('chat'").replace('wss://example.com', url);
  await write('ada.ts', `${listeningAs('ada')}\n${snippet}`);
  await write('bob.ts', `${listeningAs('bob')}\n${snippet}`);

  const ada = await open('ada.ts');
  await output(ada).toEqual(['for ada']);
  const bob = await open('bob.ts');
  await output(bob).toEqual(['for bob']);

  await ada.dispatchEvent('body', 'click');
  await output(ada).toEqual(['for ada', 'Hello from ada']);
  await bob.dispatchEvent('body', 'click');
  await output(bob).toEqual(['for bob', 'Hello from bob']);
  await output(ada).toEqual(['for ada', 'Hello from ada']);
});

it("the guide's chat escapes its key and keeps its messages across a reconnect", async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  server.on('connection', (socket, { url }) => {
    socket.send(String(url));
    socket.on('message', (text) => socket.send(String(text), () => socket.close()));
  });
  const snippet = readSnippet('docs/guide/websocket.md', "shared('chat'").replace(
    'wss://example.com',
    `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
  );
  await write('chat.ts', `${listeningAs('a&b')}\n${snippet}`);
  const tab = await open('chat.ts');
  const greeting = '/chat?user=a%26b';
  await output(tab).toEqual([greeting]);
  await tab.dispatchEvent('body', 'click');
  await output(tab).toEqual([greeting, 'Hello', 'gap', greeting]);
});

it("the guide's watchMessages() keeps what arrives during a fetch, and retries a failed one", async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  const chat = readSnippet('docs/guide/websocket.md', "shared('chat'")
    .replace('wss://example.com', `ws://127.0.0.1:${(server.address() as AddressInfo).port}`)
    .replace(/const stop = .*/s, '');
  const messages = readSnippet('docs/guide/websocket.md', 'watchMessages').replace(/import .*/, '');
  await write(
    'messages.ts',
    `${chat}${messages}
    globalThis.fetches = [];
    const fetchMessages = () => new Promise((resolve, reject) => fetches.push({ resolve, reject }));
    watchMessages('ada', (list) => (globalThis.ids = list.map(({ id }) => id)));`,
  );
  const tab = await open('messages.ts');
  const read = (name: string) =>
    expect.poll(() => tab.evaluate(`globalThis.${name}`), { timeout: 20_000 });

  await read('fetches?.length').toBe(1);
  for (const socket of server.clients) socket.send('{ "id": 2 }');
  await read('ids').toEqual([2]);
  await tab.evaluate('fetches[0].resolve([{ id: 1 }])');
  await read('ids').toEqual([1, 2]);

  for (const socket of server.clients) socket.close();
  await read('fetches.length').toBe(2);
  await tab.evaluate('fetches[1].reject(new Error("Offline"))');
  await read('fetches.length').toBe(3);
  await tab.evaluate('fetches[2].resolve([{ id: 1 }, { id: 2 }, { id: 3 }])');
  await read('ids').toEqual([1, 2, 3]);
});
