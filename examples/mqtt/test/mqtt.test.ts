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

it('a tab that is paused while the leader closes calls onGap, which warns by default', async () => {
  const { tabs } = await start();
  const [leader, other, paused] = await tabs.trio();
  await paused.evaluate(`import('/mqtt/broker.ts').then(({ follow }) => {
    globalThis.gaps = 0;
    follow('general', () => {}, () => (gaps += 1));
  })`);
  const resume = await tabs.inject('hangs', paused);
  await say(other, 'missed');
  await tabs.inject('closes', leader);
  await say(other, 'after');
  const warned = paused.waitForEvent('console', (line) => line.text().includes('may have missed'));
  await resume();
  await warned;
  await paused.getByRole('listitem').getByText('after').waitFor();
  expect(await paused.evaluate('gaps')).toBeGreaterThan(0);
});

it('a tab that is already connected can follow another topic, and then stop', async () => {
  const { tabs } = await start();
  const [random] = (await tabs.open(1, '?topic=random')) as [Page];
  const [general] = (await tabs.open(1)) as [Page];
  await say(random, 'retained');
  await general.evaluate(`import('/mqtt/broker.ts').then(({ follow }) => {
    globalThis.texts = [];
    globalThis.unfollow = follow('random', (text) => texts.push(text));
  })`);
  await expect.poll(() => general.evaluate('texts'), PATIENTLY).toEqual(['retained']);
  await general.evaluate('unfollow()');
  await say(random, 'unwanted');
  await say(general, 'last');
  expect(await general.evaluate('texts')).toEqual(['retained']);
});

it('a lone tab subscribes after its factory has thrown once', async () => {
  const { room, tabs } = await start();
  const [page] = (await tabs.open(1, '?topic=random')) as [Page];
  await page.addInitScript(failFirstConnection);
  const warned = page.waitForEvent('console', (line) => line.text().includes('Broken'));
  await page.goto(page.url().replace('random', 'general'));
  await warned;
  room.post('after', { topic: 'general', text: 'after' });
  await expectLists([page], [['after']]);
});

it('every tab subscribes again after site data is cleared', async () => {
  const { room, broker, tabs } = await start();
  const trio = await tabs.trio();
  const [leader] = trio;
  await say(leader, 'before');
  const reconnected = new Promise((resolve) => broker.once('clientReady', resolve));
  const session = await leader.context().newCDPSession(leader);
  const { origin } = new URL(leader.url());
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  await reconnected;
  room.post('after', { topic: 'general', text: 'after' });
  for (const page of trio) await expectLists([page], [['before', 'after']]);
});

it('tabs report a topic that the broker refuses, without flooding it or disturbing others', async () => {
  const { broker, tabs } = await start();
  let refusals = 0;
  broker.authorizeSubscribe = (_client, subscription, done) => {
    const isRefused = subscription.topic === 'secret';
    if (isRefused) refusals += 1;
    done(null, isRefused ? null : subscription);
  };
  const [general] = (await tabs.open(1)) as [Page];
  await say(general, 'before');
  const errors: string[] = [];
  general.context().on('console', (line) => line.type() === 'error' && errors.push(line.text()));
  await tabs.open(2, '?topic=secret');
  const reports = () => errors.filter((text) => text.includes('Could not subscribe to secret'));
  await expect.poll(() => reports().length, PATIENTLY).toBeGreaterThanOrEqual(2);
  await say(general, 'after');
  // A tab also asks again after a change of leader.
  expect(refusals).toBeLessThan(6);
});

function failFirstConnection(): void {
  let hasFailed = false;
  globalThis.WebSocket = class extends WebSocket {
    constructor(url: string | URL, protocols?: string | string[]) {
      if (!hasFailed && String(url).endsWith('/api/mqtt')) {
        hasFailed = true;
        throw new Error('Broken');
      }
      super(url, protocols);
    }
  };
}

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
