// Checks the recipes that use sharedFeed(). A new snapshot would hide a lost or repeated event, so
// these tests also count the snapshots. sockets.test.ts covers failovers, outages and logins.

import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { repeatIf } from '../../test-support/repeats.ts';
import { PATIENTLY } from '../common/tabs.ts';
import { startFeed } from './feed-run.ts';

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

describe.each(['event-source', 'trpc'])('%s', (folder) => {
  it(
    'delivers each event once while tabs open and the server restarts',
    repeatIf(folder === 'trpc'),
    async () => {
      const { server, tabs, withTraffic } = await startFeed(browser, folder);

      await withTraffic(() => tabs.trio());
      await withTraffic(async () => {
        await server.stop();
        await expect.poll(() => server.refused, PATIENTLY).toBeGreaterThan(0);
        server.start();
        return tabs.trio();
      });

      expect(server.snapshots).toBe(3);
      await expect.poll(() => server.connections, PATIENTLY).toBe(1);
    },
  );

  it('delivers an event that immediately follows the snapshot of an empty log', async () => {
    const { server, tabs, interceptors, expectInSync } = await startFeed(browser, folder);
    interceptors.snapshots.push((_request, response, next) => {
      response.on('finish', () => server.post());
      next();
    });

    const pages = await tabs.open(1);
    await expect.poll(() => server.posted, PATIENTLY).toEqual(['1']);
    await expectInSync(pages);
    expect(server.snapshots).toBe(1);
  });

  it(
    'loads one new snapshot in each tab when the cursor expires',
    repeatIf(folder === 'trpc'),
    async () => {
      const { server, tabs, expectInSync, withTraffic } = await startFeed(browser, folder);
      const pages = await tabs.trio();
      await expectInSync(pages);

      await withTraffic(async () => {
        await server.stop();
        server.post();
        server.room.expireCursors();
        server.start();
        return pages;
      });
      expect(server.snapshots).toBe(6);
    },
  );

  it('H21m: keeps a pinged connection on `online`, although its cookie has expired', async () => {
    const { server, tabs, expectInSync } = await startFeed(browser, folder);
    const pages = await tabs.open(1);
    // The first message may come in the snapshot, before the connection has its cursor.
    await expectInSync(pages);
    await expectInSync(pages);

    server.room.expireToken();
    await pages[0]?.evaluate("dispatchEvent(new Event('online'))");
    // A message that came first would show that the connection is alive.
    await sleep(300);
    await expectInSync(pages);
  });

  it('retries a snapshot that fails', async () => {
    const { server, tabs, interceptors, expectInSync } = await startFeed(browser, folder);
    server.post();
    interceptors.snapshots.push((_request, response) => {
      response.writeHead(503).end(JSON.stringify({ messages: [], cursor: '1' }));
    });

    await expectInSync(await tabs.open(1));
    expect(server.snapshots).toBe(2);
  });

  it('cancels the snapshot of a listener that stops', repeatIf(folder === 'trpc'), async () => {
    const { tabs, interceptors, expectInSync } = await startFeed(browser, folder);
    const pages = await tabs.open(1);
    await expectInSync(pages);

    const held = new Promise<ServerResponse>((resolve) => {
      interceptors.snapshots.push((_request, response) => resolve(response));
    });
    await pages[0]?.evaluate("void (globalThis.unwatch = watchMessages('ada', () => {}))");
    await Promise.all([once(await held, 'close'), pages[0]?.evaluate('unwatch()')]);
    await expectInSync(pages);
  });
});
