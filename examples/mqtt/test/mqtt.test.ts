import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { ChatRoom } from '../../chat-room.ts';
import { serve } from '../../serve.mjs';
import { PATIENTLY, Tabs } from '../../tabs.ts';
import { createBackend } from '../server.ts';

async function say(page: Page, text: string): Promise<void> {
  await page.locator('input').fill(text);
  await page.locator('input').press('Enter');
  await page.getByRole('listitem').getByText(text).waitFor();
}

async function expectLists(pages: Page[], lists: string[][]): Promise<void> {
  const read = () => Promise.all(pages.map((page) => page.locator('li').allTextContents()));
  await expect.poll(read, PATIENTLY).toEqual(lists);
}

it('tabs get their own topics, and only a later tab gets the retained message', async () => {
  const backend = createBackend(new ChatRoom());
  const broker = await backend.broker;
  const site = await serve('mqtt', { port: 0, ...backend });
  const tabs = await Tabs.launch(String(site.local[0]));
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
    broker.close();
  });
  const [leader, general] = (await tabs.open(2)) as [Page, Page];
  const [random] = (await tabs.open(1, '?topic=random')) as [Page];
  await say(general, 'one');
  await say(leader, 'two');
  await say(random, 'other');
  const [late] = (await tabs.open(1)) as [Page];
  await expectLists([general, random, late], [['one', 'two'], ['other'], ['two']]);

  await tabs.inject('closes', leader);
  await say(late, 'three');
  await say(random, 'more');
  await expectLists(
    [general, random, late],
    [
      ['one', 'two', 'three'],
      ['other', 'more'],
      ['two', 'three'],
    ],
  );
  expect(broker.connectedClients).toBe(1);
});
