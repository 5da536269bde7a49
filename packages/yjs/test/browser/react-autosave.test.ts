// Runs the editor guide's React hook as printed, under StrictMode and behind a router.
import { readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { createSecret } from '@doyen/core/websocket';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import * as Y from 'yjs';
import { EVENTUALLY } from '../../../../test-support/browsers/chromium-fixture.ts';
import { DiskProfiles } from '../../../../test-support/browsers/disk-profiles.ts';
import { buildApp } from '../../../../test-support/guide-app.ts';
import { Site } from '../../../../test-support/site.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { mergeSave } from '../../src/index.ts';

const SECRETS = { one: createSecret(), two: createSecret() };

const MAIN = `
  import { StrictMode } from 'react';
  import { createRoot } from 'react-dom/client';
  import { createBrowserRouter, Link, RouterProvider, useParams } from 'react-router';
  import { useDocument } from './use-document.ts';

  globalThis.token = 'first';
  globalThis.documents = [];
  const user = { id: account.id, getToken: async () => account.token ?? token };

  function Editor() {
    const { id } = useParams();
    const open = useDocument({ id, secret: account.secrets[id] ?? null }, user);
    if (!open) return null;
    const { provider: { doc }, saving } = open;
    documents.push(new WeakRef(doc));
    const text = doc.getText('text');
    globalThis.read = () => text.toString();
    return <>
      <output>{saving.error?.code ?? saving.status}</output>
      <button onClick={() => text.insert(text.length, 'x')}>Type</button>
      <Link to="/one">one</Link> <Link to="/two">two</Link>
    </>;
  }

  const router = createBrowserRouter([{ path: '/:id', element: <Editor /> }]);
  createRoot(document.querySelector('main')).render(<StrictMode><RouterProvider router={router} /></StrictMode>);`;

const KEEP_COPY = new URL('../../../../examples/yjs-editor/keep-copy.ts', import.meta.url);

const app = await buildApp(
  {
    'main.tsx': MAIN,
    'use-document.ts': readSnippet('docs/guide/yjs-editor.md', '// use-document.ts'),
    'keep-copy.ts': readFileSync(KEEP_COPY, 'utf8'),
  },
  '<main></main>',
);

const worker = await buildApp(
  {
    'main.tsx': `
      import { join } from '@doyen/core/tabs';
      import { autosave, doyenProvider } from '@doyen/yjs';
      import * as Y from 'yjs';

      join({ cluster: 'worker' }).then((node) => {
        const doc = new Y.Doc();
        const url = '/documents/worker';
        const send = (url, init) => fetch(url, { ...init, headers: { authorization: 'Bearer first' } });
        autosave(doyenProvider(doc, { node, room: 'worker' }), { url, fetch: send })
          .once('status', () => doc.getText('text').insert(0, 'from a worker'));
      });`,
  },
  '',
);

/** Bob edits the first document, and may not open the second, which Eve can only view. */
const ROLES: Record<string, Record<string, 'editor' | 'viewer'>> = {
  bob: { one: 'editor' },
  eve: { two: 'viewer' },
};

async function start(serveApp = app) {
  const server = {
    token: 'first',
    documents: new Map<string, Uint8Array>(),
    isDown: false,
    failureCount: 0,
  };
  const site = await Site.listen(async (request, response) => {
    const [, id] = /^\/documents\/(\w+)$/.exec(request.url ?? '') ?? [];
    if (!id) return serveApp(request, response);
    const body = await buffer(request).catch(() => new Uint8Array());
    if (server.isDown) {
      server.failureCount += 1;
      return void response.writeHead(503, { 'cache-control': 'no-store' }).end('Try later');
    }
    const token = String(request.headers.authorization).replace('Bearer ', '');
    if (token !== server.token && !ROLES[token]) return void response.writeHead(401).end();

    const role = token === server.token ? 'editor' : ROLES[token]?.[id];
    const merged = mergeSave(server.documents.get(id) ?? null, body);
    if (!role || (role === 'viewer' && merged?.isChanged))
      return void response.writeHead(403).end();
    if (merged) server.documents.set(id, merged.stored);
    response.writeHead(merged ? 200 : 400).end(merged?.reply);
  });

  site.startSignaling();

  const profiles = new DiskProfiles();
  const context = await profiles.newContext({ baseURL: site.origin });
  const problems: string[] = [];
  context.on('weberror', (event) => problems.push(String(event.error())));
  onTestFinished(async () => {
    await profiles.close();
    await site.close();
    expect(problems).toEqual([]);
  });

  const stored = (id: string) =>
    expect.poll(() => {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, server.documents.get(id) ?? Y.encodeStateAsUpdate(doc));
      return doc.getText('text').toString();
    }, EVENTUALLY);
  const open = async (
    path: string,
    account: object = { id: 'ada', secrets: SECRETS },
    device = context,
  ) => {
    const tab = await device.newPage();
    await tab.addInitScript(`globalThis.account = ${JSON.stringify(account)}`);
    await tab.goto(path);
    return tab;
  };
  const newDevice = () => profiles.newContext({ baseURL: site.origin });
  return { server, context, stored, open, newDevice };
}

const click = (tab: Page, text: string) => tab.getByText(text, { exact: true }).click();
const statusOf = (tab: Page) => expect.poll(() => tab.textContent('output'), EVENTUALLY);

test('Y57: a document that is left while offline is saved later, and then freed', async () => {
  const { context, stored, open } = await start();
  const tab = await open('/one');
  await statusOf(tab).toBe('saved');

  await context.setOffline(true);
  await click(tab, 'Type');
  await click(tab, 'two');
  await statusOf(tab).toBe('save-failed');
  await context.setOffline(false);
  await stored('one').toBe('x');
  await statusOf(tab).toBe('saved');

  // React keeps a component's previous state until it renders again.
  await click(tab, 'Type');
  await stored('two').toBe('x');
  const countDocuments = async () => {
    await tab.requestGC();
    return tab.evaluate('new Set(documents.flatMap((each) => each.deref() ?? [])).size');
  };
  await expect.poll(countDocuments, EVENTUALLY).toBe(1);
});

test('Y53, Y57: an expired token is an error, and a refused document is saved later', async () => {
  const { server, stored, open } = await start();
  const tab = await open('/one');
  await statusOf(tab).toBe('saved');

  server.token = 'second';
  await click(tab, 'Type');
  await statusOf(tab).toBe('access-denied');
  await tab.evaluate("token = 'second'");
  await statusOf(tab).toBe('saved');
  await stored('one').toBe('x');

  server.token = 'third';
  await click(tab, 'Type');
  await statusOf(tab).toBe('access-denied');
  const refusal = tab.waitForResponse('**/documents/one');
  await click(tab, 'two');
  await refusal;
  await tab.evaluate("token = 'third'");
  await stored('one').toBe('xx');

  // A page that has gone cannot retry, so the next visit saves its local copy.
  await click(tab, 'one');
  await textOf(tab).toBe('xx');
  server.token = 'first';
  await click(tab, 'Type');
  await statusOf(tab).toBe('access-denied');
  await tab.close();
  await open('/one');
  await stored('one').toBe('xxx');
});

test("Y59: a hidden page keeps saving through 503s, and leaves room for the app's beacon", async () => {
  const { server, stored, open } = await start();
  const tab = await open('/one');
  await statusOf(tab).toBe('saved');
  server.isDown = true;
  await tab.evaluate("documents.at(-1).deref().getText('text').insert(0, 'x'.repeat(15_000))");

  // Five requests of this size exceed Chromium's quota, unless their replies have been read.
  await tab.evaluate("Object.defineProperty(document, 'hidden', { value: true }); null");
  for (let count = 0; count < 6; count += 1) {
    const before = server.failureCount;
    await tab.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
    await expect.poll(() => server.failureCount, EVENTUALLY).toBeGreaterThan(before);
  }
  const sendBeacon = () => tab.evaluate("navigator.sendBeacon('/beacon', 'x'.repeat(50_000))");
  await expect.poll(sendBeacon, EVENTUALLY).toBe(true);

  server.isDown = false;
  await stored('one').toHaveLength(15_000);
});

const textOf = (tab: Page) => expect.poll(() => tab.evaluate('globalThis.read?.()'), EVENTUALLY);

test('a colleague who gets 403 for an open document neither reads nor writes it', async () => {
  const { stored, open, newDevice } = await start();
  const bobsAccount = { id: 'bob', token: 'bob', secrets: { one: SECRETS.one } };
  const device = await newDevice();
  const [adasOne, adasTwo] = [await open('/one'), await open('/two')];
  await click(adasTwo, 'Type');
  await stored('two').toBe('x');
  // One of his tabs is beside hers, and the other is on a device of his own.
  const refused = [await open('/two', bobsAccount), await open('/two', bobsAccount, device)];
  for (const tab of refused) {
    await statusOf(tab).toBe('access-denied');
    await click(tab, 'Type');
  }

  // Without the endpoint, this text can only have come from a peer. So the two do meet.
  await device.route('**/documents/one', (route) => route.abort());
  const bobsOne = await open('/one', bobsAccount, device);
  await click(adasOne, 'Type');
  await textOf(bobsOne).toBe('x');

  await click(adasTwo, 'Type');
  await stored('two').toBe('xx');
  await textOf(adasTwo).toBe('xx');
  for (const tab of refused) await textOf(tab).toBe('x');
});

test("a viewer gets an open document's new text, and cannot change it", async () => {
  const { stored, open, newDevice } = await start();
  const ada = await open('/two');
  const eve = await open('/two', { id: 'eve', token: 'eve', secrets: {} }, await newDevice());
  await statusOf(eve).toBe('saved');
  await click(ada, 'Type');
  await textOf(eve).toBe('x');

  await click(eve, 'Type');
  await statusOf(eve).toBe('access-denied');
  await click(ada, 'Type');
  await stored('two').toBe('xx');
  await textOf(ada).toBe('xx');
});

test('Y50: works in a worker', async () => {
  const { stored, open } = await start((request, response) =>
    request.url === '/' ? void response.end() : worker(request, response),
  );
  const tab = await open('/');
  await tab.evaluate("globalThis.worker = new Worker('/main.js', { type: 'module' }); null");
  await stored('worker').toBe('from a worker');
});

test('Y58, Y59a: reading in an outage keeps no closed document parsed, and causes no warning', async () => {
  const { server, stored, open } = await start();
  const tab = await open('/one');
  await click(tab, 'Type');
  await stored('one').toBe('x');

  server.isDown = true;
  for (let count = 0; count < 10; count += 1) {
    await click(tab, 'two');
    await textOf(tab).toBe('');
    await click(tab, 'one');
    await textOf(tab).toBe('x');
  }
  const unload = "dispatchEvent(new Event('beforeunload', { cancelable: true }))";
  expect(await tab.evaluate(unload)).toBe(true);

  // React keeps a component's previous state until it renders again.
  await statusOf(tab).toBe('save-failed');
  await click(tab, 'Type');
  const countDocuments = async () => {
    await tab.requestGC();
    return tab.evaluate('new Set(documents.flatMap((each) => each.deref() ?? [])).size');
  };
  await expect.poll(countDocuments, EVENTUALLY).toBeLessThanOrEqual(2);
  expect(await tab.evaluate(unload)).toBe(false);
});
