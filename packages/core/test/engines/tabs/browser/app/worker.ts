import { join } from '@doyen/core';
import { browserKey } from '@doyen/core/tabs';
import { broadcastChannel } from '@doyen/core/transport';

// A worker that joins with the options it receives and posts each leader change.
addEventListener('message', async ({ data }) => {
  if (data === 'browserKey') return postMessage(await browserKey());
  const node = await join({ ...data, transport: broadcastChannel() });
  node.leadership.addEventListener('change', ({ leader }) => postMessage(leader?.id ?? null));
});
