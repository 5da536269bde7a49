import { join, MemoryNetwork, memory, quorum } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { expect, it, onTestFinished, vi } from 'vitest';
import { decode } from '../../../src/engines/mesh/machine/wire/message.ts';

it.each([
  ['rank/oldest-node', () => ({})],
  [
    'quorum/oldest-node',
    () => ({ election: quorum({ voters: ['a', 'b'] }), store: memoryStore() }),
  ],
])('introduces its election as %s, as 0.1 expects', async (fingerprint, options) => {
  const network = new MemoryNetwork();
  const [sent] = await Promise.all(
    ['a', 'b'].map(async (id) => {
      const transport = memory({ network });
      const send = vi.spyOn(transport, 'send');
      const node = await join({ cluster: 'shop', id, transport, ...options() });
      onTestFinished(() => node.leave());
      return send.mock.calls;
    }),
  );
  const [, hello] = await vi.waitUntil(() => sent?.[0], 10_000);
  expect(decode(hello)).toMatchObject({ type: 'hello', fingerprint });
});
