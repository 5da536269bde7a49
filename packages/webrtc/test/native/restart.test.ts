import { join } from '@doyen/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openRoom, type Room, watchedSockets } from './room.ts';

async function enter(room: Room, id: string, options = {}) {
  const node = await join({ cluster: room.cluster, id, transport: room.transport(id, options) });
  node.addEventListener('fault', () => undefined);
  onTestFinished(() => node.leave());
  return node;
}

test('S30: a node that starts just after the server has returned follows the existing leader', async () => {
  const room = await openRoom();
  onTestFinished(() => room.close());
  const { WebSocket, sockets } = watchedSockets();
  const leader = await enter(room, 'leader', { WebSocket });
  await leader.leadership.waitForLeader();
  // The leader's first retry is immediate and fails. Its second comes after about a second.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  await room.stopServer();
  await vi.waitUntil(() => sockets[1]?.readyState === 3, 30_000);
  random.mockRestore();
  await room.startServer();
  const newcomer = await enter(room, 'newcomer');
  expect((await newcomer.leadership.waitForLeader()).id).toBe('leader');
});

test('S30b: a node that starts while the leader is reconnecting follows it', async () => {
  const room = await openRoom();
  onTestFinished(() => room.close());
  const { WebSocket, sockets } = watchedSockets();
  const leader = await enter(room, 'leader', { WebSocket });
  await leader.leadership.waitForLeader();

  // The leader's first retry comes after almost a second.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.999);
  onTestFinished(() => random.mockRestore());
  sockets[0]?.terminate();
  await vi.waitUntil(
    () => sockets[0]?.readyState === 3 && room.server.metrics().away === 1,
    30_000,
  );
  random.mockRestore();

  const newcomer = await enter(room, 'newcomer');
  expect((await newcomer.leadership.waitForLeader()).id).toBe('leader');
});
