import { afterAll, expect, it } from 'vitest';
import { serve } from '../../serve.mjs';
import { Tabs } from '../../tabs.ts';
import { LoginServer } from '../server.mjs';

const server = new LoginServer({ lifeMs: 60_000 });
const site = await serve('login', { port: 0, handle: server.handle });
const tabs = await Tabs.launch(String(site.local[0]));
afterAll(async () => {
  await tabs.close();
  await site.close();
});

it('tabs share one token refresh, before and after a failover', async () => {
  const pages = await tabs.open(4);
  const ask = (page: (typeof pages)[number]): Promise<string> =>
    page.evaluate(() => Reflect.get(globalThis, 'ask')());
  const greetings = (count: number): string[] =>
    Array(pages.length).fill(`Hello. The token was refreshed ${count} times, for all tabs.`);

  expect(await Promise.all(pages.map(ask))).toEqual(greetings(1));
  server.expire();
  expect(await Promise.all(pages.map(ask))).toEqual(greetings(2));

  await pages.shift()?.close();
  expect(await Promise.all(pages.map(ask))).toEqual(greetings(2));
  server.expire();
  expect(await Promise.all(pages.map(ask))).toEqual(greetings(3));
  expect(server.thefts).toBe(0);
});
