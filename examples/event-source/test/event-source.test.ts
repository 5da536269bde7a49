import { networkInterfaces } from 'node:os';
import { afterEach, expect, it } from 'vitest';
import { serve } from '../../serve.mjs';
import { Tabs } from '../../tabs.ts';
import { EventServer } from '../server.mjs';

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

const external = Object.values(networkInterfaces())
  .flatMap((infos) => infos ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

it.each([
  { place: 'on localhost', host: 'localhost' },
  // A LAN address without HTTPS is an insecure context.
  { place: 'on plain http', host: external },
])('three tabs share one EventSource $place and lose no events on failover', async ({ host }) => {
  const server = new EventServer({ everyMs: 200 });
  const site = await serve('event-source', { port: 0, handle: server.handle });
  const tabs = await Tabs.launch(String(site.local[0]).replace('localhost', String(host)));
  closers.push(
    () => site.close(),
    () => server.close(),
    () => tabs.close(),
  );
  const [first, second, third] = await tabs.open(3);
  await expect.poll(() => server.connections).toBe(1);
  const idsIn = (page = third): Promise<number[]> =>
    page?.evaluate(() =>
      Reflect.get(globalThis, 'feed').value.messages.map(({ id }: { id: string }) => Number(id)),
    ) ?? Promise.resolve([]);
  await expect.poll(async () => (await idsIn()).length).toBeGreaterThan(5);
  // By id and not by count: the page keeps only its last hundred messages.
  const seen = (await idsIn()).at(-1) ?? 0;
  await first?.close();
  await expect
    .poll(async () => (await idsIn()).at(-1), { timeout: 30_000 })
    .toBeGreaterThan(seen + 5);
  const ids = await idsIn();
  expect(ids).toContain(seen);
  expect(ids).toEqual(ids.map((_, index) => Number(ids[0]) + index));
  expect(server.connections).toBe(1);
  await expect.poll(async () => (await idsIn(second)).includes(Number(ids.at(-1)))).toBe(true);
});
