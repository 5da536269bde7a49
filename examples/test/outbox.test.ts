// Runs the outbox as printed, against a server that does what its guide asks.
import { json } from 'node:stream/consumers';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { ChromiumFixture, EVENTUALLY, hang } from '../../test-support/browsers/chromium-fixture.ts';
import { buildApp } from '../../test-support/guide-app.ts';
import { Site } from '../../test-support/site.ts';
import { readSnippet } from '../../test-support/snippet.mjs';

const GUIDE = 'docs/guide/outbox.md';
const OUTBOX = readSnippet(GUIDE, 'function openOutbox');
const MAIN = `
  const user = { id: /user=(\\w+)/.exec(document.cookie)[1] };
  const render = (lists) => Object.assign(globalThis, lists);
  ${readSnippet(GUIDE, 'new AbortController').replace(/^outbox\.add.*$/m, '')}
  Object.assign(globalThis, { outbox, login });`;

async function start() {
  const build = (outbox: string) => buildApp({ 'main.tsx': MAIN, 'outbox.js': outbox }, '');
  let app = await build(OUTBOX);
  const requests: { text: string; key: string; login: string; url: string }[] = [];
  const stored = new Map<string, string>();
  const server = { isAnswering: true, status: 0 };

  const site = await Site.listen(async (request, response) => {
    const { url = '', headers } = request;
    if (url.startsWith('/?login=')) response.setHeader('set-cookie', `user=${url.split('=')[1]}`);
    if (!url.startsWith('/api/')) return app(request, response);

    const { text } = Object(await json(request).catch(() => undefined));
    const key = String(headers['idempotency-key']);
    const login = String(headers.cookie?.slice('user='.length));
    requests.push({ text, key, login, url });
    const isAuthor = url.endsWith(`?user=${login}`);
    const status = server.status || (isAuthor ? (text === 'spam' ? 422 : 200) : 403);
    if (status === 200 && !stored.has(key)) stored.set(key, `${login}: ${text}`);
    if (server.isAnswering) response.writeHead(status).end();
  });

  const browser = await ChromiumFixture.launch(site.origin, 'outbox');
  onTestFinished(async () => {
    await browser.close();
    await site.close();
  });
  return {
    browser,
    server,
    requests,
    /** Waits until the server has stored exactly these replies, in this order. */
    expectStored: (...replies: string[]) =>
      expect.poll(() => [...stored.values()], EVENTUALLY).toEqual(replies),
    logIn: (user: string) => browser.open(`${site.origin}/?login=${user}`),
    deploy: async (outbox: string) => {
      app = await build(outbox);
    },
  };
}

function add(tab: Page, ...texts: string[]): Promise<unknown> {
  return tab.evaluate(`${JSON.stringify(texts)}.forEach((text) => outbox.add({ text }))`);
}

test('keeps replies through time offline and a reload, and sends them in order', async () => {
  const { browser, logIn, expectStored, requests, server } = await start();
  const tab = await logIn('ada');
  const texts = Array.from({ length: 20 }, (_, index) => `reply ${index}`);
  await tab.context().setOffline(true);
  await add(tab, ...texts);
  await tab.waitForFunction('globalThis.waiting?.length === 20');

  server.status = 503;
  await tab.context().setOffline(false);
  await browser.load(tab);
  await browser.open();
  await expect.poll(() => requests.length, EVENTUALLY).toBeGreaterThan(0);
  server.status = 0;
  await expectStored(...texts.map((text) => `ada: ${text}`));
  await tab.waitForFunction('globalThis.waiting?.length === 0');
  expect(browser.pageErrors).toEqual([]);
});

test('repeats the request of a tab that hangs under the same key', async () => {
  const { browser, logIn, expectStored, requests, server } = await start();
  const leader = await logIn('ada');
  server.isAnswering = false;
  await add(leader, 'one');
  await expectStored('ada: one');
  const follower = await browser.open();

  const resume = await hang(leader);
  server.isAnswering = true;
  await add(follower, 'two');
  await expectStored('ada: one', 'ada: two');
  await resume();
  await add(leader, 'three');
  await expectStored('ada: one', 'ada: two', 'ada: three');
  expect(requests.map(({ text }) => text)).toEqual(['one', 'one', 'two', 'three']);
  expect(requests[0]?.key).toBe(requests[1]?.key);
});

test("after a deploy, the new code sends the old tab's replies once", async () => {
  const { browser, logIn, expectStored, requests, deploy } = await start();
  const old = await logIn('ada');
  await add(old, 'one');
  await expectStored('ada: one');

  await deploy(OUTBOX.replace('version: 1', 'version: 2').replace('/api/', '/api/v2/'));
  const fresh = await browser.open();
  await fresh.waitForFunction('globalThis.waiting');
  await add(old, 'two', 'three');
  await expectStored('ada: one', 'ada: two', 'ada: three');
  expect(requests.map(({ url }) => url.includes('/v2/'))).toEqual([false, true, true]);
});

test('a reply waits for its author while the next user is logged in', async () => {
  const { logIn, expectStored, requests, server } = await start();
  const ada = await logIn('ada');
  server.status = 503;
  await add(ada, 'private');
  await expect.poll(() => requests.length, EVENTUALLY).toBe(1);

  // Ada's tab has not heard of the logout.
  const bob = await logIn('bob');
  server.status = 0;
  await add(bob, 'hello');
  const attempts = () =>
    requests.filter(({ text, login }) => text === 'private' && login === 'bob');
  await expect.poll(attempts, EVENTUALLY).toHaveLength(1);
  await expectStored('bob: hello');
  expect(await bob.evaluate('outbox.list()')).toEqual([]);

  await ada.evaluate('login.abort()');
  await logIn('ada');
  await expectStored('bob: hello', 'ada: private');
});

test('a refused reply is kept, and holds up no other', async () => {
  const { logIn, expectStored } = await start();
  const tab = await logIn('ada');
  await add(tab, 'spam', 'next');
  await expectStored('ada: next');
  expect(await tab.evaluate("outbox.list('failed')")).toMatchObject([{ reply: { text: 'spam' } }]);
});
