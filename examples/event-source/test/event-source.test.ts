import { networkInterfaces } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { serve } from '../../serve.mjs';
import { PATIENTLY, Tabs } from '../../tabs.ts';
import { createBackend } from '../server.ts';

const external = Object.values(networkInterfaces())
  .flatMap((infos) => infos ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

// A LAN address without HTTPS is an insecure context.
it('tabs share one EventSource on plain http and lose no events on failover', async () => {
  const { room, handle } = createBackend();
  const site = await serve('event-source', { port: 0, handle });
  const tabs = await Tabs.launch(String(site.local[0]).replace('localhost', String(external)));
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const post = (text: string) => room.post(text, { topic: 'general', text });
  const [leader, ...followers] = await tabs.trio();
  post('before');
  await followers[0].getByText('before').waitFor();
  await tabs.inject('closes', leader);
  post('after');
  for (const page of followers) {
    await expect
      .poll(() => page.locator('li').allTextContents(), PATIENTLY)
      .toEqual(['before', 'after']);
  }
  await expect.poll(() => room.subscriptions, PATIENTLY).toHaveLength(1);
});
