import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import type { TestBrowser, TestTab } from '../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../test-support/browsers/firefox.ts';
import type { Tab } from '../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { repeatIf } from '../../../../../../test-support/repeats.ts';
import { readSnippet } from '../../../../../../test-support/snippet.mjs';
import { withResolvers } from '../../../../src/base/promise.ts';
import type { Shared } from '../../../../src/features/shared/index.ts';

declare const chat: (key: string) => Shared<{ send(text: string): void }, string[]>;
declare const logOut: { onclick(): void };
declare const heard: unknown[];
declare const statuses: string[];

const EVENTUALLY = { timeout: 30_000 };
const recipe = (file: string) => readSnippet('docs/guide/shared-worker.md', `// ${file}\n`);
const CHAT = recipe('chat.ts');
const withOptions = (options: string) => CHAT.replace('{ initial:', `{ ${options}, initial:`);

/**
 * Reports each run of the factory, which is one per term, and lets a test run code in the worker.
 */
const PROBE = `
  const role = globalThis.document ? 'tab' : 'worker';
  const report = () => fetch('/term?' + role);
  globalThis.WebSocket = class extends WebSocket {
    constructor(url) {
      report();
      if (globalThis.isBroken) throw new Error('The factory is broken here');
      super(url);
    }
  };
  if (role === 'worker') new BroadcastChannel('run').onmessage = ({ data }) => (0, eval)(data);
  Object.assign(globalThis, { userId: 'ada', logOut: {}, render() {}, statuses: [], heard: [] });
`;
/** Notes each status that the page's subscriber sees, without being a subscriber itself. */
const MAIN = `${recipe('main.ts')}
  Object.assign(globalThis, { chat, render: () => statuses.push(chat('ada').getSnapshot().status) });
`;
const IN_WORKER = `
  import { inWorker, shared } from '@doyen/core/shared';
  function create() {
    report();
    const worker = new Worker('/nested.js', { type: 'module' });
    fetch('/created?' + role);
    return worker;
  }
  export const chat = shared('chat', inWorker(create), { keyed: true, initial: [] });
`;
const NESTED = `
  import { expose } from '@doyen/core/shared';
  expose(({ publish }) => ({ send: (text) => publish([text]) }));
`;

interface Variant {
  /** Replaces the guide's `chat.ts`. */
  readonly chat?: string;
  /** Runs before the guide's code. */
  readonly prelude?: string;
}

async function bundle(contents: string, { chat = CHAT, prelude = '' }: Variant = {}) {
  const resolveDir = fileURLToPath(new URL('.', import.meta.url));
  const modules: Record<string, string> = {
    'chat.ts': chat,
    'keep-in-worker.ts': recipe('keep-in-worker.ts'),
  };
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts', resolveDir },
    banner: { js: PROBE + prelude },
    bundle: true,
    write: false,
    format: 'esm',
    conditions: ['doyen-source'],
    plugins: [
      {
        name: 'guide',
        setup(plugin) {
          const filter = /^\.\/(chat|keep-in-worker)\.ts$/;
          plugin.onResolve({ filter }, ({ path }) => ({ path, namespace: 'guide' }));
          plugin.onLoad({ filter, namespace: 'guide' }, ({ path }) => ({
            contents: modules[basename(path)] ?? '',
            loader: 'ts',
            resolveDir,
          }));
        },
      },
    ],
  });
  return outputFiles[0]?.text;
}

const DEFAULT_SCRIPTS = {
  '/main.js': await bundle(MAIN),
  '/chat.worker.ts': await bundle(recipe('chat.worker.ts')),
  '/nested.js': await bundle(NESTED),
};

/**
 * Serves the guide's recipe and an echo server on a new origin. A `worker` of `null` is missing.
 */
async function serve({ page, worker }: { page?: Variant; worker?: Variant | null }) {
  const scripts: Record<string, string | undefined> = { ...DEFAULT_SCRIPTS };
  if (page) scripts['/main.js'] = await bundle(MAIN, page);
  if (worker) scripts['/chat.worker.ts'] = await bundle(recipe('chat.worker.ts'), worker);
  if (worker === null) scripts['/chat.worker.ts'] = undefined;

  const terms: string[] = [];
  const requests = new Set<string>();
  const workerGate = withResolvers<void>();
  const hangGate = withResolvers<void>();
  const server = createServer(async ({ url = '' }, response) => {
    requests.add(url);
    if (url.startsWith('/term?')) terms.push(url.slice('/term?'.length));
    if (url === '/chat.worker.ts') await workerGate.promise;
    if (url === '/hang') await hangGate.promise;
    if (url === '/') {
      response.writeHead(200, { 'content-type': 'text/html' });
      response.end('<!doctype html><script type="module" src="/main.js"></script>');
    } else {
      response.writeHead(scripts[url] ? 200 : 404, { 'content-type': 'text/javascript' });
      response.end(scripts[url]);
    }
  });
  const sockets = new WebSocketServer({ server }).on('connection', (socket) =>
    socket.on('message', (text) => socket.send(String(text))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets.clients) socket.terminate();
    server.close().closeAllConnections();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { url, terms, requests, sockets: sockets.clients, workerGate, hangGate };
}

const view = (tab: TestTab) =>
  tab.evaluate(() => {
    const { status, value, isLeader } = chat('ada').getSnapshot();
    return { status, isLeader, last: value.at(-1) };
  });

/** Sends a message through the leader, and waits for its echo. */
async function expectEcho(tab: TestTab): Promise<void> {
  const text = crypto.randomUUID();
  await expect.poll(() => view(tab), EVENTUALLY).toMatchObject({ status: 'ready' });
  await tab.evaluate((text) => chat('ada').api.send(text), text);
  await expect.poll(() => view(tab), EVENTUALLY).toMatchObject({ last: text });
}

const runInWorker = (tab: TestTab, code: string) =>
  tab.evaluate((code) => new BroadcastChannel('run').postMessage(code), code);

describe.runIf(process.platform === 'linux').each([
  { name: 'Chromium', launch: chromium.launch },
  { name: 'Firefox', launch: firefox.launch },
])("the guide's SharedWorker recipe in $name", ({ name, launch }) => {
  let browser: TestBrowser;

  beforeAll(async () => {
    browser = await launch();
    return () => browser.close();
  });

  afterEach(() => browser.closeTabs());

  /** The worker's script arrives once the first tab leads, so that the order of terms is fixed. */
  async function start(variants: Parameters<typeof serve>[0] = {}) {
    const site = await serve(variants);
    const open = async () => {
      const tab = await browser.open(site.url);
      await expectEcho(tab);
      return tab;
    };
    const expectTerms = (...terms: string[]) =>
      expect.poll(() => site.terms, EVENTUALLY).toEqual(terms);
    const first = await open();
    site.workerGate.resolve();
    return { ...site, first, open, expectTerms };
  }

  it('H13: stays connected while tabs close and reload, until the last one logs out', async () => {
    const { url, first, open, expectTerms, sockets } = await start();
    await expectTerms('tab', 'worker');
    const [second, third] = [await open(), await open()];
    await first.close();
    await second.navigate(url);
    await expectEcho(second);
    await third.evaluate(() => logOut.onclick());
    // The tab forgets the value when it leaves. By then, the worker would have left too.
    await expect.poll(() => view(third), EVENTUALLY).toMatchObject({ status: 'connecting' });
    await expectEcho(second);
    await expectTerms('tab', 'worker');
    await second.evaluate(() => logOut.onclick());
    await expect.poll(() => sockets.size, EVENTUALLY).toBe(0);
  });

  it(
    'H13: disconnects when the last tab that needs the resource closes',
    repeatIf(name !== 'Chromium'),
    async () => {
      const { first, open, expectTerms, sockets } = await start();
      await expectTerms('tab', 'worker');
      // This tab keeps the worker alive.
      await (await open()).evaluate(() => logOut.onclick());
      await first.close();
      await expect.poll(() => sockets.size, EVENTUALLY).toBe(0);
    },
  );

  it(
    'H13a: a tab replaces a hung worker, and keeps leading when that recovers',
    repeatIf(name !== 'Chromium'),
    async () => {
      const { first, expectTerms, sockets, hangGate } = await start();
      await expectTerms('tab', 'worker');
      await expectEcho(first);
      await runInWorker(
        first,
        "x = new XMLHttpRequest(); x.open('GET', '/hang', false); x.send();",
      );
      await expectTerms('tab', 'worker', 'tab');
      await expectEcho(first);
      hangGate.resolve();
      // The worker closes its socket when it recovers.
      await expect.poll(() => sockets.size, EVENTUALLY).toBe(1);
      await expectEcho(first);
      expect(await view(first)).toMatchObject({ isLeader: true });
      await expectTerms('tab', 'worker', 'tab');
    },
  );

  it(
    'H13a: a tab replaces a worker that ends, until a new page starts another',
    repeatIf(name !== 'Chromium'),
    async () => {
      const { url, first, expectTerms } = await start();
      await expectTerms('tab', 'worker');
      await runInWorker(first, 'close()');
      await expectTerms('tab', 'worker', 'tab');
      await expectEcho(first);
      await browser.open(url);
      await expectTerms('tab', 'worker', 'tab', 'worker');
    },
  );

  it('H13a: an inWorker() resource works whether or not the worker can start one', async () => {
    const variant = { chat: IN_WORKER };
    const { first, open, terms, requests } = await start({ page: variant, worker: variant });
    // In a SharedWorker, `new Worker()` throws in Chromium. In Firefox it usually returns, but on a
    // busy machine it sometimes deadlocks. The worker keeps leading if, and only if, it returns.
    const expectTerms = () =>
      vi.waitFor(() => {
        const handback = requests.has('/created?worker') ? [] : ['tab'];
        expect(terms).toEqual(['tab', 'worker', ...handback]);
      }, EVENTUALLY);
    await expectTerms();
    await open();
    await expectTerms();
    expect(await first.evaluate(() => statuses)).not.toContain('error');
  });

  const unusableWorkers: Record<string, Parameters<typeof serve>[0]> = {
    'fails to load': { worker: null },
    'throws while loading': { worker: { prelude: 'throw new Error("Broken");' } },
    // These do not depend on the browser.
    ...(name === 'Chromium' && {
      'has an older version': { page: { chat: withOptions('version: 1') } },
      'is not supported': { page: { prelude: 'delete globalThis.SharedWorker;' } },
    }),
  };

  it.each(Object.entries(unusableWorkers))(
    'H13: tabs lead as usual if the worker %s',
    async (_, variants) => {
      const { first, open, expectTerms } = await start(variants);
      const second = await open();
      await expectTerms('tab');
      await first.close();
      await expectTerms('tab', 'tab');
      await expectEcho(second);
      expect(await second.evaluate(() => statuses)).not.toContain('error');
    },
  );

  // The remaining cases do not depend on the browser, or need features of Chromium.
  if (name !== 'Chromium') return;

  it('H20: the worker takes over a topic, and keeps it when a tab closes', async () => {
    const withTopics = CHAT.replace('publish, fail', 'onTopic, publish, fail').replace(
      'socket.onclose',
      "onTopic(({ topic, emit }) => emit(topic + ' from the ' + role)); socket.onclose",
    );
    const site = await serve({ page: { chat: withTopics }, worker: { chat: withTopics } });
    const first = await browser.open(site.url);
    await expectEcho(first);
    const second = await browser.open(site.url);
    await second.evaluate(() => {
      chat('ada').listen((event) => heard.push(event), {
        topic: 'a',
        onGap: () => heard.push('gap'),
      });
    });
    const heardBySecond = () => second.evaluate(() => heard);
    await expect.poll(heardBySecond, EVENTUALLY).toEqual(['gap', 'a from the tab']);
    site.workerGate.resolve();
    const all = ['gap', 'a from the tab', 'gap', 'a from the worker'];
    await expect.poll(heardBySecond, EVENTUALLY).toEqual(all);
    await first.close();
    await expectEcho(second);
    expect(await heardBySecond()).toEqual(all);
  });

  it("H14: the worker's events reach every tab", async () => {
    const withEvents = CHAT.replace('publish, fail', 'emit, publish, fail').replace(
      'socket.onclose',
      "socket.addEventListener('message', ({ data }) => emit(data)); socket.onclose",
    );
    const variant = { chat: withEvents };
    const { first, open, expectTerms } = await start({ page: variant, worker: variant });
    await expectTerms('tab', 'worker');
    const tabs = [first, await open()];
    // The second tab's echo must not still be on its way to the first.
    const { last } = await view(tabs[1] as TestTab);
    await expect.poll(() => view(first), EVENTUALLY).toMatchObject({ last });
    for (const tab of tabs)
      await tab.evaluate(() => void chat('ada').listen((text) => heard.push(text)));
    for (const tab of tabs) await tab.evaluate(() => chat('ada').api.send('news'));
    for (const tab of tabs)
      await expect.poll(() => tab.evaluate(() => heard), EVENTUALLY).toEqual(['news', 'news']);
  });

  it('H13a: a worker whose factory throws gets one term, and no tab shows an error', async () => {
    const worker = { prelude: 'globalThis.isBroken = true;' };
    const { first, open, expectTerms } = await start({ worker });
    await expectTerms('tab', 'worker', 'tab');
    await open();
    await expectTerms('tab', 'worker', 'tab');
    expect(await first.evaluate(() => statuses)).not.toContain('error');
  });

  it('H13: stays connected while the only tab reloads', async () => {
    // A busy machine can take longer than the default second to load a page.
    const worker = { chat: withOptions('idleTimeoutMs: 30_000') };
    const { first, expectTerms } = await start({ worker });
    await expectTerms('tab', 'worker');
    await expectEcho(first);
    await (first as Tab).page.reload();
    await expectEcho(first);
    await expectTerms('tab', 'worker');
  });

  it("H13a: a tab takes over when the worker's process is killed", async () => {
    const { first, open, expectTerms } = await start();
    await expectTerms('tab', 'worker');
    const second = await open();
    await first.kill();
    await expectTerms('tab', 'worker', 'tab');
    await expectEcho(second);
  });

  it('B8c: a tab takes over when site data is cleared', async () => {
    const { url, first, open, expectTerms, sockets } = await start();
    await expectTerms('tab', 'worker');
    await expectEcho(first);
    const session = await (first as Tab).page.createCDPSession();
    const { origin } = new URL(url);
    await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
    await expectTerms('tab', 'worker', 'tab');
    await expectEcho(first);
    await open();
    await expect.poll(() => sockets.size, EVENTUALLY).toBe(1);
  });
});
