import { expect, it, onTestFinished } from 'vitest';
import { importServer, serve } from '../../serve.mjs';
import { PATIENTLY, Tabs } from '../../tabs.ts';

// Unless its client is disposed of, graphql-ws reconnects after a normal closure whatever its options.
it("a follower's mutation reaches every tab, before and after a normal closure", async () => {
  const backend = (await importServer('graphql')).createBackend();
  const site = await serve('graphql', { port: 0, ...backend });
  const tabs = await Tabs.launch(String(site.local[0]));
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
