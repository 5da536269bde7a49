import type { Page } from 'playwright-core';
import { io } from 'socket.io-client';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { ChatRoom } from '../../common/chat-room.ts';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { Deployment, pageOf } from '../../test/deployment.ts';
import { createBackend } from '../server.ts';
import { subscriptionsOf } from './subscriptions.ts';

const room = new ChatRoom();
const server = createBackend(room);
const site = await Deployment.open({ ...pageOf('socket-io'), createBackend: () => server });
const tabs = await Tabs.launch(site.url);
afterAll(async () => {
  await tabs.close();
  await site.close();
});

const posted: string[] = [];

function post(): void {
  const text = `message ${posted.length}`;
  posted.push(text);
  room.post(text, { topic: 'general', text });
}

const expectMessages = (page: Page, texts = posted) =>
  expect.poll(() => page.locator('li').allTextContents(), PATIENTLY).toEqual(texts);
const expectOneSocket = (topics: string[]) =>
  expect.poll(() => subscriptionsOf(server.io), PATIENTLY).toEqual([topics]);

it('each tab receives only its topic, and unsubscribes when it closes', async () => {
  const [general] = (await tabs.open(1)) as [Page];
  const [random] = (await tabs.open(1, '?topic=random')) as [Page];
  await expectOneSocket(['general', 'random']);
  post();
  room.post('aside', { topic: 'random', text: 'aside' });
  post();
  await expectMessages(general);
  await expectMessages(random, ['aside']);
  await random.close();
  await expectOneSocket(['general']);
});

it('no message is lost or repeated when the leader crashes', async () => {
  const [leader, sender, reader] = await tabs.trio();
  await expectOneSocket(['general']);
  // Store the next message without acknowledging it, so that the sender cannot tell its fate.
  for (const socket of server.io.sockets.sockets.values()) {
    socket.removeAllListeners('send').on('send', (id, draft) => room.post(id, draft));
  }
  await sender.fill('input', 'unconfirmed');
  await sender.press('input', 'Enter');
  posted.push('unconfirmed');
  await expectMessages(reader);

  const traffic = setInterval(post, 20);
  const recover = await tabs.inject('crashes', leader);
  await sender.locator('#error:not(:empty)').waitFor();
  clearInterval(traffic);
  await expectMessages(reader);
  await recover();

  post();
  for (const page of [sender, reader]) await expectMessages(page);
  await expectOneSocket(['general']);
});

it('a message whose acknowledgment is lost is reported, and is not sent again', async () => {
  const pages = await tabs.trio();
  const [, sender] = pages;
  for (const socket of server.io.sockets.sockets.values()) {
    socket.removeAllListeners('send').on('send', (id, draft) => {
      room.post(id, draft);
      socket.conn.close();
    });
  }
  await sender.fill('input', 'dropped');
  await sender.press('input', 'Enter');
  posted.push('dropped');
  await sender.locator('#error:not(:empty)').waitFor();
  expect(await sender.inputValue('input')).toBe('dropped');
  post();
  for (const page of pages) await expectMessages(page);
});

/** Joins a room with a plain client. */
async function joinAs(user: string, topic: string) {
  const socket = io(site.url, { transports: ['websocket'], forceNew: true });
  onTestFinished(() => void socket.close());
  await new Promise<void>((resolve) => socket.once('connect', resolve));
  // The example has one login at a time, and changing it would lock the tabs out.
  Object.assign(server.io.sockets.sockets.get(String(socket.id))?.data, { user });
  await socket.emitWithAck('join', topic);
  return socket;
}

it('a second tab lists the members that the server sent before it opened', async () => {
  async function expectMembers(pages: Page[], ...users: string[]) {
    const listOf = async (page: Page) => (await page.textContent('#members'))?.split(', ').sort();
    for (const page of pages) await expect.poll(() => listOf(page), PATIENTLY).toEqual(users);
  }
  const [leader, general] = await tabs.trio();
  const bob = await joinAs('bob', 'lobby');
  const pages = await tabs.open(1, '?topic=lobby');
  await expectMembers(pages, 'ada', 'bob');
  pages.push(...(await tabs.open(1, '?topic=lobby')));
  await expectMembers(pages, 'ada', 'bob');
  await joinAs('cy', 'lobby');
  await expectMembers(pages, 'ada', 'bob', 'cy');
  await expectMembers([general], 'ada');

  (await joinAs('cy', 'lobby')).close();
  bob.close();
  await expectMembers(pages, 'ada', 'cy');
  await leader.close();
  await joinAs('dee', 'lobby');
  await expectMembers(pages, 'ada', 'cy', 'dee');
  for (const page of pages) await page.close();
});

it('the server survives malformed requests, and stores nothing in a refused room', async () => {
  room.mayRead = async (topic) => topic !== 'staff';
  const socket = io(site.url, { transports: ['websocket'] });
  for (const event of ['join', 'leave', 'history', 'send'])
    socket.emit(event).emit(event, { toString: 1 }, null, () => undefined);
  await socket.emitWithAck('send', 'forbidden', { topic: 'staff', text: 'Hello' });
  expect(room.read({ topic: 'staff', after: 0 })).toEqual([]);
  socket.close();
});
