import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { serve } from '../../common/serve.mjs';
import { FAULTS, Tabs } from '../../common/tabs.ts';
import { LoginServer } from '../server.ts';

const server = new LoginServer({ lifeMs: Infinity });
const site = await serve('token-refresh', { port: 0, handle: server.handle });
const tabs = await Tabs.launch(String(site.local[0]));
afterAll(async () => {
  await tabs.close();
  await site.close();
});

let refreshes = 1;

async function expectGreetings(pages: Page[]): Promise<void> {
  const answers = pages.map((page) => page.evaluate(() => Reflect.get(globalThis, 'ask')()));
  const greeting = `Hello, ada. The token was refreshed ${refreshes} times, for all tabs.`;
  expect(await Promise.all(answers)).toEqual(pages.map(() => greeting));
}

async function expectOneRefresh(pages: Page[]): Promise<void> {
  await expectGreetings(pages);
  server.expire();
  refreshes += 1;
  await expectGreetings(pages);
}

it.each(FAULTS)('tabs share one token refresh, before and after the leader %s', async (fault) => {
  const [leader, ...followers] = await tabs.trio();
  await expectOneRefresh([leader, ...followers]);
  const recover = await tabs.inject(fault, leader);
  await expectOneRefresh(followers);
  await recover();
  await expectOneRefresh([leader, ...followers].filter((page) => !page.isClosed()));
  expect(server.thefts).toBe(0);
});
