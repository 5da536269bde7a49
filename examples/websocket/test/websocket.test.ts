import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { ChatRoom } from '../../common/chat-room.ts';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { createBackend } from '../server.ts';

it('each tab sends and receives on its own topic, and unsubscribes when it leaves', async () => {
  const room = new ChatRoom();
  const site = await serve('websocket', { port: 0, ...createBackend(room) });
  const tabs = await Tabs.launch(String(site.local[0]));
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const [general] = (await tabs.open(1)) as [Page];
  const [random] = (await tabs.open(1, '?topic=random')) as [Page];
  for (const [text, page] of Object.entries({ general, random })) {
    await page.fill('input', text);
    await page.press('input', 'Enter');
    await expect.poll(() => page.locator('li').allTextContents(), PATIENTLY).toEqual([text]);
  }
  expect(await general.locator('li').count()).toBe(1);

  await general.evaluate(`import('./chat.ts').then(({ messages }) => {
    globalThis.route = new AbortController();
    const quiet = messages('ada', 'quiet', route.signal)[Symbol.asyncIterator]();
    quiet.next().catch(() => undefined);
  })`);
  await expect.poll(() => room.subscriptions, PATIENTLY).toEqual(['general', 'quiet', 'random']);
  await general.evaluate('route.abort()');
  await random.close();
  await expect.poll(() => room.subscriptions, PATIENTLY).toEqual(['general']);
});
