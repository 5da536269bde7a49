import { join } from '@doyen/core';
import { browserKey, tabs } from '@doyen/core/tabs';

// A worker that joins with the options it receives and posts each leader change.
addEventListener('message', async ({ data }) => {
  if (data === 'browserKey') return postMessage(await browserKey());
  const node = await join({ ...data, transport: tabs() });
  node.leadership.addEventListener('change', ({ leader }) => postMessage(leader?.id ?? null));
});
