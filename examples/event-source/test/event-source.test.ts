import type { RequestListener, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, expect, it, type TestContext } from 'vitest';
import { launchHeadless } from '../../../test-support/browsers/chromium-fixture.ts';
import { eventually, PATIENTLY, Tabs } from '../../common/tabs.ts';
import { Deployment, pageOf } from '../../test/deployment.ts';
import { createBackend } from '../server.ts';

const browser = await launchHeadless();
afterAll(() => browser.close());

async function start(test: TestContext, host = 'localhost') {
  const { room, handle } = createBackend();
  const server = {
    /** The Last-Event-ID of each connection. */
    cursors: [] as unknown[],
    /** A new snapshot would hide a lost or repeated event, so the tests count them. */
    snapshots: 0,
    /** Answers connections instead of the backend while it is set. */
    fault: undefined as ((response: ServerResponse) => void) | undefined,
  };
  const intercept: RequestListener = (request, response) => {
    if (request.url?.startsWith('/snapshot')) {
      server.snapshots += 1;
      handle(request, response);
      return;
    }

    server.cursors.push(request.headers['last-event-id']);
    if (server.fault) server.fault(response);
    else handle(request, response);
  };
  const site = await Deployment.open({
    ...pageOf('event-source'),
    createBackend: () => ({ handle: intercept }),
  });
  const tabs = await Tabs.inside(browser, site.url.replace('127.0.0.1', host));
  test.onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const post = (text: string) => room.post(text, { topic: 'general', text });
  const trio = await tabs.trio();
  post('before');
  for (const page of trio) await shows(page, ['before']);
  const hasOneConnection = () => expect.poll(() => room.subscriptions, PATIENTLY).toHaveLength(1);
  return { server, tabs, trio, post, hasOneConnection };
}

function shows(page: Page, texts: string[]): Promise<unknown> {
  return eventually(async () => expect(await page.locator('li').allTextContents()).toEqual(texts));
}

it('tabs share one EventSource on plain http and lose no events on failover', async (test) => {
  const { server, tabs, trio, post, hasOneConnection } = await start(test, 'insecure.test');
  const [leader, ...followers] = trio;
  expect(await leader.evaluate(() => isSecureContext)).toBe(false);
  await tabs.inject('closes', leader);
  post('after');
  for (const page of followers) await shows(page, ['before', 'after']);
  await hasOneConnection();
  expect(server.snapshots).toBe(3);
});

// Chromium discards the messages to a page at a breakpoint, and a closed leader cannot resend them.
it('a tab that is paused while the leader closes gets what it missed', async (test) => {
  const { server, tabs, trio, post } = await start(test);
  const [leader, other, paused] = trio;
  const resume = await tabs.inject('hangs', paused);
  post('missed');
  await shows(other, ['before', 'missed']);
  await tabs.inject('closes', leader);
  await expect.poll(() => server.cursors, PATIENTLY).toContain('2');
  await resume();
  post('after');
  for (const page of [other, paused]) await shows(page, ['before', 'missed', 'after']);
  expect(server.snapshots).toBe(3);
});

// The browser's own EventSource would report the previous event's ID for it.
it('an event without an ID is delivered, and leaves the cursor where it was', async (test) => {
  const { server, tabs, trio, post } = await start(test);
  const [leader, other, last] = trio;
  await tabs.inject('closes', other);
  const connected = new Promise<ServerResponse>((resolve) => (server.fault = resolve));
  await tabs.inject('closes', leader);

  const stream = await connected;
  post('tracked');
  stream.writeHead(200, { 'content-type': 'text/event-stream' }).write('id: 2\ndata: tracked\n\n');
  await shows(last, ['before', 'tracked']);
  stream.write('data: untracked\n\n');
  await shows(last, ['before', 'tracked', 'untracked']);

  server.fault = undefined;
  stream.end();
  post('two\nlines');
  await shows(last, ['before', 'tracked', 'untracked', 'two\nlines']);
  expect(server.cursors.at(-1)).toBe('2');
});

it.for(['заказ-1', 'café-1'])(
  'resumes from the ID %s, as an EventSource does',
  async (id, test) => {
    const { server, tabs, trio } = await start(test);
    const [leader, other, last] = trio;
    await tabs.inject('closes', other);
    const connected = new Promise<ServerResponse>((resolve) => (server.fault = resolve));
    await tabs.inject('closes', leader);

    const stream = await connected;
    server.fault = (response) => {
      const header = Buffer.from(String(server.cursors.at(-1)), 'latin1').toString();
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write(`data: ${header}\n\n`);
    };
    stream
      .writeHead(200, { 'content-type': 'text/event-stream' })
      .end(`id: ${id}\ndata: first\n\n`);
    await shows(last, ['before', 'first', id]);
  },
);

// This test and the next wait for the recipe's watchdog together.
it.concurrent('a busy connection stays open although the server pings only when it is idle', async (test) => {
  const { server, tabs, trio } = await start(test);
  const [leader, ...others] = trio;
  for (const page of others) await tabs.inject('closes', page);
  server.fault = (response) => {
    response
      .writeHead(200, { 'content-type': 'text/event-stream' })
      .write('event: ping\ndata:\n\n');
    const timer = setInterval(() => response.write('data: x\n\n'), 1000);
    response.on('close', () => clearInterval(timer));
  };
  await leader.reload();
  await leader.getByText('x', { exact: true }).first().waitFor();
  server.cursors.length = 0;
  await sleep(22_000);
  expect(server.cursors).toEqual([]);
});

it.concurrent('a stream that sends its headers and then nothing is replaced', async (test) => {
  const { server, tabs, trio, post } = await start(test);
  const [leader, ...followers] = trio;
  server.fault = (response) => {
    server.fault = undefined;
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  };
  await tabs.inject('closes', leader);
  await eventually(() => expect(server.fault).toBeUndefined());
  post('after');
  await sleep(20_000); // the recipe's watchdog
  for (const page of followers) await shows(page, ['before', 'after']);
});

it('every tab loads a new snapshot after site data is cleared', async (test) => {
  const { server, trio, post } = await start(test);
  const [leader] = trio;
  const origin = new URL(leader.url()).origin;
  const session = await leader.context().newCDPSession(leader);
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  await expect.poll(() => server.snapshots, PATIENTLY).toBe(6);
  for (const page of trio) await page.locator('[data-status=ready]').waitFor();
  post('after');
  for (const page of trio) await shows(page, ['before', 'after']);
  expect(server.snapshots).toBe(6);
});
