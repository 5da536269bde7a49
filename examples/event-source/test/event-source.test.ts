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
    /** Answers instead of the backend while it is set. */
    fault: undefined as ((response: ServerResponse) => void) | undefined,
  };
  const site = await serve('event-source', {
    port: 0,
    handle(request, response) {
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
  const { tabs, trio, post, hasOneConnection } = await start(String(external));
  const [leader, ...followers] = trio;
  await tabs.inject('closes', leader);
  post('after');
  for (const page of followers) await shows(page, ['before', 'after']);
  await hasOneConnection();
});

// Chromium discards the messages to a page at a breakpoint, and a closed leader cannot resend them.
it('a tab that is paused while the leader closes is told, and carries on', async () => {
  const { server, tabs, trio, post } = await start();
  const [leader, other, paused] = trio;
  const resume = await tabs.inject('hangs', paused);
  post('missed');
  await shows(other, ['before', 'missed']);
  await tabs.inject('closes', leader);
  await expect.poll(() => server.cursors, PATIENTLY).toContain('2');
  await resume();
  await paused.getByText('may have missed').waitFor();
  post('after');
  await paused.getByRole('listitem').getByText('after').waitFor();
});

it('an ID that is too old to replay is a gap', async () => {
  const { server, tabs, trio, post } = await start();
  server.fault = (response) => {
    server.fault = undefined;
    response.writeHead(410).end();
  };
  await tabs.inject('closes', trio[0]);
  await trio[1].getByText('may have missed').waitFor();
  post('after');
  await shows(trio[1], ['before', 'after']);
  expect(server.cursors.at(-1)).toBeUndefined();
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
  await leader.getByRole('listitem').first().waitFor();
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

it('no tab resumes from its old ID after site data is cleared', async () => {
  const { server, trio, post } = await start();
  const [leader] = trio;
  const origin = new URL(leader.url()).origin;
  const session = await leader.context().newCDPSession(leader);
  server.cursors.length = 0;
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  await expect.poll(() => server.cursors, PATIENTLY).toContain(undefined);
  for (const page of trio) await page.locator('[data-status=ready]').waitFor();
  post('after');
  for (const page of trio) await shows(page, ['before', 'after']);
  expect(server.cursors).not.toContain('1');
});
