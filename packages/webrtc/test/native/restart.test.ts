import { join } from '@doyen/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openRoom, watchedSockets } from './room.ts';

test('S30: a node that starts just after the server has returned follows the existing leader', async () => {
  const room = await openRoom();
  onTestFinished(() => room.close());
  const enter = async (id: string, options = {}) => {
    const node = await join({ cluster: room.cluster, id, transport: room.transport(id, options) });
    node.addEventListener('fault', () => undefined);
    onTestFinished(() => node.leave());
    return node;
  };
  const { WebSocket, sockets } = watchedSockets();
  const leader = await enter('leader', { WebSocket });
  await leader.leadership.waitForLeader();
  // The leader's first retry is immediate and fails. Its second comes after about a second.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  await room.stopServer();
  await vi.waitUntil(() => sockets[1]?.readyState === 3);
  random.mockRestore();
  await room.startServer();
  const newcomer = await enter('newcomer');
  expect((await newcomer.leadership.waitForLeader()).id).toBe('leader');
});
