import type { ServerResponse } from 'node:http';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { createBackend } from '../server.ts';

const external = Object.values(networkInterfaces())
  .flatMap((infos) => infos ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

async function start(host = 'localhost') {
  const { room, handle } = createBackend();
  const server = {
    /** The Last-Event-ID of each connection. */
    cursors: [] as unknown[],
    /** A new snapshot would hide a lost or repeated event, so the tests count them. */
    snapshots: 0,
    /** Answers connections instead of the backend while it is set. */
    fault: undefined as ((response: ServerResponse) => void) | undefined,
  };
  const site = await serve('event-source', {
    port: 0,
    handle(request, response) {
      if (request.url?.startsWith('/snapshot')) {
        server.snapshots += 1;
        handle(request, response);
        return;
      }

      server.cursors.push(request.headers['last-event-id']);
      if (server.fault) server.fault(response);
      else handle(request, response);
    },
  });
  const tabs = await Tabs.launch(String(site.local[0]).replace('localhost', host));
  onTestFinished(async () => {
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

function shows(page: Page, texts: string[]): Promise<void> {
  return expect.poll(() => page.locator('li').allTextContents(), PATIENTLY).toEqual(texts);
}

// A LAN address without HTTPS is an insecure context.
it('tabs share one EventSource on plain http and lose no events on failover', async () => {
  const { server, tabs, trio, post, hasOneConnection } = await start(String(external));
  const [leader, ...followers] = trio;
  await tabs.inject('closes', leader);
  post('after');
  for (const page of followers) await shows(page, ['before', 'after']);
  await hasOneConnection();
  expect(server.snapshots).toBe(3);
});

// Chromium discards the messages to a page at a breakpoint, and a closed leader cannot resend them.
it('a tab that is paused while the leader closes gets what it missed', async () => {
  const { server, tabs, trio, post } = await start();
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
it('an event without an ID is delivered, and leaves the cursor where it was', async () => {
  const { server, tabs, trio, post } = await start();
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

it('a busy connection stays open although the server pings only when it is idle', async () => {
  const { server, tabs, trio } = await start();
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

it('a stream that sends its headers and then nothing is replaced', async () => {
  const { server, tabs, trio, post } = await start();
  const [leader, ...followers] = trio;
  server.fault = (response) => {
    server.fault = undefined;
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  };
  await tabs.inject('closes', leader);
  await expect.poll(() => server.fault, PATIENTLY).toBeUndefined();
  post('after');
  await sleep(20_000); // the recipe's watchdog
  for (const page of followers) await shows(page, ['before', 'after']);
});

it('every tab loads a new snapshot after site data is cleared', async () => {
  const { server, trio, post } = await start();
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
