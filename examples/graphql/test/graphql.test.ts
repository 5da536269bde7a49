import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { ChatRoom } from '../../common/chat-room.ts';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { Deployment, pageOf } from '../../test/deployment.ts';
import { createBackend } from '../server.ts';

// Unless its client is disposed of, graphql-ws reconnects after a normal closure whatever its
// options.
it("a follower's mutation reaches every tab, before and after a normal closure", async () => {
  const backend = createBackend();
  const site = await Deployment.open({ ...pageOf('graphql'), createBackend: () => backend });
  const tabs = await Tabs.launch(site.url);
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const pages = await tabs.trio();
  const { clients } = backend.sockets;
  for (const count of [1, 2]) {
    await pages[1].getByText('Say hello').click();
    for (const page of pages)
      await expect.poll(() => page.locator('li').count(), PATIENTLY).toBe(count);
    expect(clients.size).toBe(1);
    const reported = pages[1].waitForSelector('[data-status=connecting]');
    for (const socket of clients) socket.close(1000);
    await reported;
  }
});

it.each([
  { type: 'complete' },
  { type: 'error', payload: [{ message: 'The subgraph has restarted' }] },
])('the list recovers after the server ends its subscription with $type', async (ending) => {
  const room = new ChatRoom();
  const backend = createBackend(room);
  const subscriptions: ((message: object) => void)[] = [];
  backend.sockets.on('connection', (socket) =>
    socket.on('message', (data) => {
      const { id, payload } = JSON.parse(String(data));
      if (!payload?.query?.startsWith('subscription')) return;
      subscriptions.push((message) => socket.send(JSON.stringify({ id, ...message })));
    }),
  );
  const site = await Deployment.open({ ...pageOf('graphql'), createBackend: () => backend });
  const tabs = await Tabs.launch(site.url);
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const [page] = (await tabs.open(1)) as [Page];
  async function expectNext(text: string): Promise<void> {
    room.post(text, { topic: 'general', text });
    await expect.poll(() => page.locator('li').allTextContents(), PATIENTLY).toContain(text);
  }
  await expectNext('before');
  await expectNext('live');

  for (const end of subscriptions.splice(0)) end(ending);
  await expectNext('during');
  await expectNext('after');
  expect(subscriptions).toHaveLength(1);
});

it('the list keeps up with events that come faster than its query, and errors are Errors', async () => {
  const room = new ChatRoom();
  const backend = createBackend(room, 300);
  const site = await serve('graphql', { port: 0, ...backend });
  const tabs = await Tabs.launch(String(site.local[0]));
  const traffic = setInterval(
    () => room.post(`${room.lastSeq}`, { topic: 'general', text: '' }),
    100,
  );
  onTestFinished(async () => {
    clearInterval(traffic);
    await tabs.close();
    await site.close();
  });
  const [, follower] = await tabs.open(2);
  const posted = room.lastSeq;
  await expect.poll(() => follower?.locator('li').count(), PATIENTLY).toBeGreaterThan(posted + 10);
  const thrown = await follower?.evaluate(`import('./graphql.ts')
    .then(({ graphql }) => graphql('ada').api.request({ query: '{ nope }' }))
    .catch((error) => error instanceof Error && error.message)`);
  expect(thrown).toContain('Cannot query field "nope"');
});
