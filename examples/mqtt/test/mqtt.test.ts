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

async function start() {
  const room = new ChatRoom();
  const backend = createBackend(room);
  const broker = await backend.broker;
  const site = await serve('mqtt', { port: 0, ...backend });
  const tabs = await Tabs.launch(String(site.local[0]));
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
    broker.close();
  });
  return { room, broker, tabs };
}

it('tabs get their own topics, and only a later tab gets the retained message', async () => {
  const { broker, tabs } = await start();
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

it('a leader that stops in a burst has passed on every message that it acknowledged', async () => {
  const { room, tabs } = await start();
  const [leader, ...followers] = await tabs.trio();
  await say(followers[0], 'first');
  await leader.route('**/hang', () => undefined);
  await leader.evaluate(hangAfterAcknowledging, 80);
  const hung = leader.waitForRequest('**/hang');
  const texts = Array.from({ length: 200 }, (_, index) => String(index));
  for (const text of texts) room.post(text, { topic: 'general', text });
  await hung;
  for (const page of followers) {
    const read = async () => new Set(await page.locator('li').allTextContents());
    await expect.poll(read, PATIENTLY).toEqual(new Set(['first', ...texts]));
  }
});

it('a tab that is paused while the leader closes warns that it may have missed messages', async () => {
  const { tabs } = await start();
  const [leader, other, paused] = await tabs.trio();
  const resume = await tabs.inject('hangs', paused);
  await say(other, 'missed');
  await tabs.inject('closes', leader);
  await say(other, 'after');
  const warned = paused.waitForEvent('console', (line) => line.text().includes('may have missed'));
  await resume();
  await warned;
  await paused.getByRole('listitem').getByText('after').waitFor();
});

/** Blocks the page in a request that is never answered, once it has sent `count` PUBACK packets. */
function hangAfterAcknowledging(count: number): void {
  const { send } = WebSocket.prototype;
  let sent = 0;
  WebSocket.prototype.send = function (data: Uint8Array<ArrayBuffer>) {
    send.call(this, data);
    if (data[0] === 0x40) sent += Math.ceil(data.length / 4);
    if (sent < count) return;
    const request = new XMLHttpRequest();
    request.open('GET', '/hang', false);
    request.send();
  };
}
