import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { join } from '../../../src/index.ts';
import { broadcastChannel } from '../../../src/transport/index.ts';

it('B1: a Node worker thread can join, and exits once its node has left', async () => {
  const node = await join({ cluster: 'threads', id: 'main', transport: broadcastChannel() });
  await node.leadership.waitForLeader();
  const workerData = { cluster: 'threads', id: 'thread' };
  const thread = new Worker(new URL('thread-member.ts', import.meta.url), { workerData });
  try {
    const leaders: string[] = [];
    thread.on('message', (leader: string) => leaders.push(leader));
    await expect.poll(() => leaders, { timeout: 20_000 }).toEqual(['main']);
    await node.leadership.transfer('thread');
    await expect.poll(() => leaders.at(-1), { timeout: 20_000 }).toBe('thread');
    thread.postMessage('leave');
    await once(thread, 'exit');
    await expect.poll(() => node.leadership.isSelf, { timeout: 20_000 }).toBe(true);
  } finally {
    await thread.terminate();
    await node.leave();
  }
});
