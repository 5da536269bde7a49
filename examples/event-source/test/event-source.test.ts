import { networkInterfaces } from 'node:os';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { serve } from '../../serve.mjs';
import { FAULTS, PATIENTLY, Tabs } from '../../tabs.ts';
import { EventServer } from '../server.ts';

const external = Object.values(networkInterfaces())
  .flatMap((infos) => infos ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

/** The events that a page shows, newest first. */
async function idsIn(page: Page): Promise<number[]> {
  const lines = await page.locator('li').allTextContents();
  return lines.map((line) => Number(line.replace('event ', '')));
}

it.each([
  { place: 'on localhost', host: 'localhost', faults: FAULTS },
  // A LAN address without HTTPS is an insecure context.
  { place: 'on plain http', host: external, faults: ['closes'] as const },
])('tabs share one EventSource $place and lose no events on failover', async ({ host, faults }) => {
  const server = new EventServer({ everyMs: 200 });
  const site = await serve('event-source', { port: 0, handle: server.handle });
  const tabs = await Tabs.launch(String(site.local[0]).replace('localhost', String(host)));
  onTestFinished(async () => {
    await tabs.close();
    server.close();
    await site.close();
  });
  for (const fault of faults) {
    const [leader, ...followers] = await tabs.trio();
    await expect.poll(() => idsIn(followers[0]), PATIENTLY).not.toEqual([]);
    const recover = await tabs.inject(fault, leader);
    const [seen = 0] = await idsIn(followers[0]);
    for (const page of followers) {
      await expect.poll(() => idsIn(page), PATIENTLY).toContain(seen + 5);
      const ids = await idsIn(page);
      expect(ids, fault).toContain(seen);
      expect(ids, fault).toEqual(ids.map((_, index) => Number(ids[0]) - index));
    }
    await recover();
    await expect.poll(() => server.connections, PATIENTLY).toBe(1);
  }
});
