import { join } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { broadcastChannel } from '@doyen/core/transport';
import { expect, it, onTestFinished, vi } from 'vitest';
import { addItems } from './list.ts';

it("finds a private room's tabs and saved copies where 0.1 has them", async () => {
  const post = vi.spyOn(BroadcastChannel.prototype, 'postMessage');
  onTestFinished(() => post.mockRestore());
  const store = memoryStore();
  const journal = vi.spyOn(store, 'journal');
  const transport = broadcastChannel({ secret: 'Ex2UJeat5xwGHl_etkl8Xq413wdhLr0aYKnlQ63yn_Q' });
  await addItems(await join({ cluster: 'shop', id: 'a', transport, store }), 'milk');
  expect(post.mock.contexts.map((channel) => Object(channel).name)).toContain(
    'doyen/shop#25a92412ed6690265d71a41011b6ef46a80072d90d1c8ba7893f8e7bd140be62/lobby',
  );
  expect(journal.mock.calls.flat()).toContain('copies\n0.v_r7TjM47phv_gsa');
});
