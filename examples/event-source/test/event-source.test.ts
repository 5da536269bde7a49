import type { ServerResponse } from 'node:http';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { serve } from '../../serve.mjs';
import { PATIENTLY, Tabs } from '../../tabs.ts';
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

/** Chromium discards the messages to a page at a breakpoint, and a closed leader cannot resend them. */
async function startWithGap(prepare?: () => void) {
  const run = await start();
  const [leader, other, paused] = run.trio;
  if (prepare) await paused.evaluate(prepare);
  const resume = await run.tabs.inject('hangs', paused);
  run.post('missed');
  await shows(other, ['before', 'missed']);
  await run.tabs.inject('closes', leader);
  await expect.poll(() => run.server.cursors, PATIENTLY).toContain('2');
  return { ...run, other, paused, resume };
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

it('a tab that has missed the latest event fetches it, and then shares the connection again', async () => {
  const { server, other, paused, resume, post, hasOneConnection } = await startWithGap();
  await resume();
  await shows(paused, ['before', 'missed']);
  await hasOneConnection();
  const connections = server.cursors.length;
  post('after');
  for (const page of [other, paused]) await shows(page, ['before', 'missed', 'after']);
  expect(server.cursors).toHaveLength(connections);
});

it('a tab that catches up under steady traffic gets each event once and in order', async () => {
  const { other, paused, resume, post, hasOneConnection } = await startWithGap();
  const texts = Array.from({ length: 300 }, (_, index) => String(index));
  for (const text of texts) {
    post(text);
    await (text === '100' ? resume() : sleep(5));
  }
  for (const page of [other, paused]) await shows(page, ['before', 'missed', ...texts]);
  await hasOneConnection();
});

it('a listener that throws does not interrupt catching up', async () => {
  const { other, paused, resume, post } = await startWithGap(() => {
    const list = document.querySelector('#list') as Element;
    list.append = () => {
      Reflect.deleteProperty(list, 'append');
      throw new Error('Broken');
    };
  });
  post('after');
  await shows(other, ['before', 'missed', 'after']);
  const reported = paused.waitForEvent('pageerror');
  await resume();
  expect((await reported).message).toBe('Broken');
  await shows(paused, ['before', 'after']);
});

it.each<[string, (response: ServerResponse) => void]>([
  ['drops the connection', (response) => response.destroy()],
  ['answers 429', (response) => response.writeHead(429).end()],
  ['answers 503', (response) => response.writeHead(503).end()],
  ['never answers', () => undefined],
])('a tab warns and tries to catch up again if the server %s', async (_name, fault) => {
  const { server, paused, resume, hasOneConnection } = await startWithGap();
  await hasOneConnection();
  const warnings: string[] = [];
  paused.on('console', (line) => line.type() === 'warning' && warnings.push(line.text()));
  server.fault = fault;
  await resume();
  await expect.poll(() => server.cursors, PATIENTLY).toContain('1');
  await sleep(500); // outlasts Chromium's own retry on a fresh socket
  server.fault = undefined;
  await shows(paused, ['before', 'missed']);
  await hasOneConnection();
  expect(warnings).toContainEqual(expect.stringContaining('Still trying to catch up'));
});

it.each([401, 410])('a tab logs the loss and carries on if its catch-up gets %i', async (code) => {
  const { server, paused, resume, post, hasOneConnection } = await startWithGap();
  await hasOneConnection();
  server.fault = (response) => response.writeHead(code).end();
  const logged = paused.waitForEvent('console', (line) => line.text().includes('missed events'));
  await resume();
  await logged;
  post('after');
  await shows(paused, ['before', 'after']);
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
