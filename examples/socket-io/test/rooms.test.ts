// Runs six tabs in three rooms, against a server that is slow to confirm a join. Each room gets 40
// numbered messages per second.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ChatRoom } from '../../common/chat-room.ts';
import { FAULTS, PATIENTLY, Tabs } from '../../common/tabs.ts';
import { Deployment, pageOf } from '../../test/deployment.ts';
import { createBackend } from '../server.ts';
import { subscriptionsOf } from './subscriptions.ts';

/** What a tab's listener has received: numbers, `'gap'` and errors. */
declare const heard: unknown[];

const room = new ChatRoom();
const server = createBackend(room);
const { html, script } = pageOf('socket-io');
const site = await Deployment.open({
  html,
  script: `${script}
    import { chat, follow } from '../socket-io/chat.ts';
    Object.assign(globalThis, { chat: chat('ada'), follow, heard: [] });`,
  createBackend: () => server,
});
const tabs = await Tabs.launch(site.url);
afterAll(async () => {
  await tabs.close();
  await site.close();
});

const refused = new Set<string>();
/** Each join and leave that the server has received. */
const requests: string[] = [];
const topics = new Map<Page, string>();
let count = 0;

room.mayRead = (topic) => sleep(100).then(() => !refused.has(topic));
server.io.on('connection', (socket) =>
  socket.onAny((type, topic) => {
    if (/join|leave/.test(type)) requests.push(`${type} ${topic}`);
  }),
);

/** Opens the example's page, and adds a listener that records what it gets. */
async function open(topic: string): Promise<Page> {
  const [page] = (await tabs.open(1, `?topic=${topic}`)) as [Page];
  topics.set(page, topic);
  await page.evaluate(`void chat.listen(({ text }) => heard.push(Number(text)), {
    topic: '${topic}',
    onGap: () => heard.push('gap'),
    onError: (error) => heard.push(error.cause.message),
  })`);
  await page.waitForFunction(() => heard.length > 0);
  return page;
}

async function findLeader(): Promise<Page> {
  for (const page of topics.keys()) if (await page.isVisible('[data-leader=true]')) return page;
  throw new Error('No tab leads');
}

function post(): void {
  count += 1;
  for (const topic of 'abc') room.post(`${topic}${count}`, { topic, text: `${count}` });
}

/**
 * Posts messages while `action` runs, and until every tab receives them again. Then checks that
 * each tab shows all messages, and that its listener skipped none without reporting a gap.
 */
async function during(action: () => Promise<unknown>): Promise<void> {
  const traffic = setInterval(post, 25);
  try {
    await action();
    const next = count + 1;
    for (const page of topics.keys())
      await expect
        .poll(() => page.evaluate(() => Number(heard.at(-1))), PATIENTLY)
        .toBeGreaterThan(next);
  } finally {
    clearInterval(traffic);
  }
  const all = Array.from({ length: count }, (_, index) => `${index + 1}`);
  for (const page of topics.keys()) {
    // A fetch that came before the join was confirmed would leave a hole in the list.
    await expect.poll(() => page.locator('li').allTextContents(), PATIENTLY).toEqual(all);
    const list = await page.evaluate(() => heard);
    const follows = (it: unknown, index: number) =>
      it === 'gap' || list[index - 1] === 'gap' || list[index - 1] === Number(it) - 1;
    expect(list.filter((it, index) => !follows(it, index))).toEqual([]);
  }
  const wanted = [...new Set(topics.values())].sort();
  await expect.poll(() => subscriptionsOf(server.io), PATIENTLY).toEqual([wanted]);
}

const gapsOf = (page: Page) => page.evaluate(() => heard.filter((it) => it === 'gap').length);
const pagesOf = (topic: string) => [...topics.keys()].filter((page) => topics.get(page) === topic);

beforeAll(async () => {
  for (const topic of 'aaabbc') await open(topic);
}, 120_000);

it('H20: each room is joined once', async () => {
  await during(() => sleep(500));
  expect(requests).toEqual(['join a', 'join b', 'join c']);
});

it("H20: one of a room's three tabs closes, and the others notice nothing", async () => {
  const [first, closing, last] = pagesOf('a') as [Page, Page, Page];
  requests.length = 0;
  topics.delete(closing);
  await during(() => closing.close());
  expect([await gapsOf(first), await gapsOf(last)]).toEqual([1, 1]);
  await during(() => open('a'));
  expect(requests).toEqual([]);
});

it("H20: a room's last tab crashes, and the room is left", async () => {
  const [page] = pagesOf('c') as [Page];
  requests.length = 0;
  topics.delete(page);
  await during(() => tabs.inject('crashes', page).then((dispose) => dispose()));
  await during(() => open('c'));
  expect(requests).toEqual(['leave c', 'join c']);
});

it('H20: a listener that leaves during its join leaves no subscription behind', async () => {
  const [page] = pagesOf('b') as [Page];
  const { mayRead } = room;
  requests.length = 0;
  room.mayRead = async (topic) => {
    await page.evaluate('stopListening()');
    return mayRead(topic);
  };
  await page.evaluate(`void (globalThis.stopListening = chat.listen(() => {}, { topic: 'd' }))`);
  await expect.poll(() => requests, PATIENTLY).toEqual(['join d', 'leave d']);
  room.mayRead = mayRead;
  await during(() => sleep(200));
});

it('H20b: a refused room disturbs no other, and is joined once that is allowed', async () => {
  const [other] = pagesOf('b') as [Page];
  const gaps = await gapsOf(other);
  refused.add('d');
  const page = await open('d');
  topics.delete(page);
  expect(await page.evaluate(() => heard[0])).toBe('The server refused the join request');
  await during(() => sleep(200));
  refused.clear();
  await expect.poll(() => page.evaluate(() => heard.at(-1)), PATIENTLY).toBe('gap');
  expect(await gapsOf(other)).toBe(gaps);
  await page.close();
});

it('follow() merges no history once it has been stopped', async () => {
  const [page] = pagesOf('b') as [Page];
  const { mayRead } = room;
  room.mayRead = async (topic) => {
    await page.evaluate('stopFollowing()');
    return mayRead(topic);
  };
  const merges = await page.evaluate(`(async () => {
    let merges = 0;
    const stop = follow('ada', 'b', () => merges++);
    await new Promise((resolve) => (globalThis.stopFollowing = () => resolve(stop())));
    await chat.api.history('b'); // the server answers follow()'s request before this one
    return merges;
  })()`);
  room.mayRead = mayRead;
  expect(merges).toBe(0);
});

it("follow() fetches a gap's messages again if the first request fails", async () => {
  const [page] = pagesOf('b') as [Page];
  const { read } = room;
  const failed = new Promise<void>((resolve) => {
    room.read = (cursor) => {
      if (cursor.topic !== 'b') return read.call(room, cursor);
      room.read = read;
      resolve();
      throw new Error('The database is busy');
    };
  });

  for (const socket of server.io.sockets.sockets.values()) socket.conn.close();
  post();
  await failed;
  await expect.poll(() => page.locator('li').last().textContent(), PATIENTLY).toBe(`${count}`);
  await during(async () => undefined);
});

it('H20a: the socket drops', () =>
  during(async () => {
    for (const socket of server.io.sockets.sockets.values()) socket.conn.close();
  }));

it('H20a: a tab reopens the socket', () =>
  during(async () => {
    requests.length = 0;
    await pagesOf('c')[0]?.evaluate('chat.reopen({ force: true })');
    await expect.poll(() => requests, PATIENTLY).toContain('join c');
  }));

it("H20a: a room's only tab is paused while the socket drops", () =>
  during(async () => {
    const resume = await tabs.inject('hangs', pagesOf('c')[0] as Page);
    requests.length = 0;
    for (const socket of server.io.sockets.sockets.values()) socket.conn.close();
    await expect.poll(() => requests, PATIENTLY).toContain('join a');
    await resume();
  }));

it.each(FAULTS)('H20a: the leader %s', async (fault) => {
  const leader = await findLeader();
  const topic = topics.get(leader) as string;
  topics.delete(leader);
  await during(async () => {
    requests.length = 0;
    const recover = await tabs.inject(fault, leader);
    await expect.poll(() => requests, PATIENTLY).toContain('join b');
    await recover();
    if (fault === 'hangs') topics.set(leader, topic);
    else await open(topic);
  });
});
