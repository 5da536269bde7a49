import { afterEach, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { roomIdOf } from '../src/index.ts';
import { connectSignaling, type SignalingClient } from '../src/internal.ts';
import { createSignalingServer, type SignalingServer } from '../src/node/server.ts';
import { hasConverged } from './converged.ts';
import { once, until } from './once.ts';

const ROOM = roomIdOf('restart tests');
const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(port = 0): Promise<{ server: SignalingServer; url: string; port: number }> {
  const server = createSignalingServer();
  undo.push(() => server.close());
  return { server, ...(await server.listen({ port })) };
}

function connect(url: string, random = Math.random): SignalingClient {
  const client = connectSignaling({ url, room: ROOM, WebSocket, random });
  undo.push(() => client.close());
  return client;
}

test('S4, S16: clients rediscover each other automatically after a server restart', async () => {
  const first = await start();
  const clients = Array.from({ length: 5 }, () => connect(first.url));
  await until(() => hasConverged(clients));
  const before = clients.map(({ peer }) => peer);
  await first.server.close({ spreadMs: 200 });
  expect(clients.map(({ state }) => state)).toEqual(Array(5).fill('waiting'));
  await start(first.port);
  await until(() => hasConverged(clients), 10_000);
  const ids = new Set(clients.map(({ peer }) => peer));
  expect(ids.size).toBe(5);
  for (const peer of before) expect(ids.has(peer)).toBe(false);
  for (const { peers } of clients)
    for (const peer of peers.keys()) expect(ids.has(peer)).toBe(true);
});

test('S30: only a server at a known address says that clients may still be returning', async () => {
  const first = await start();
  const client = connect(first.url, () => 0.05);
  await once(client, 'ready');
  expect(client.warmupMs).toBe(0);
  await first.server.close();
  await start(first.port);
  await once(client, 'ready');
  expect(client.warmupMs).toBeGreaterThan(0);
});

test('S22: connects to a server that starts later', async () => {
  const reserved = await start();
  await reserved.server.close();
  const client = connect(reserved.url, () => 0.05);
  await until(() => client.state === 'waiting');
  await start(reserved.port);
  await once(client, 'ready');
});
