// @ts-check
// Two nodes in this process, so that its CPU time includes both ends.
import { once } from 'node:events';
import { join, MemoryNetwork, memory } from '@doyen/core';
import { websocket } from '@doyen/core/websocket';
import { WebSocket, WebSocketServer } from 'ws';

/** @typedef {Awaited<ReturnType<typeof joinPair>>} Pair */

export function overMemory() {
  const network = new MemoryNetwork();
  return joinPair(memory({ network }), memory({ network }));
}

export async function overWebSocket() {
  const { server, url } = await listen();
  const listening = websocket({ secret: 'none' });
  server.on('connection', (socket) => listening.accept(socket));

  const pair = await joinPair(listening, websocket({ url, secret: 'none', WebSocket }));
  return { ...pair, close: () => pair.close().then(() => server.close()) };
}

/** Returns both ends of a WebSocket without Doyen. */
export async function bareSockets() {
  const { server, url } = await listen();
  const client = new WebSocket(url);
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'open')]);

  const close = () => {
    client.terminate();
    server.close();
  };
  return { client, server: /** @type {WebSocket} */ (accepted), close };
}

export async function listen() {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { server, url: `ws://127.0.0.1:${port}` };
}

/**
 * @param {import('@doyen/core').JoinOptions['transport']} first
 * @param {import('@doyen/core').JoinOptions['transport']} second
 */
async function joinPair(first, second) {
  const leader = await join({ cluster: 'growth', transport: first, joinGraceMs: 0 });
  const follower = await join({ cluster: 'growth', transport: second, candidate: false });
  await follower.leadership.waitForLeader();

  const close = async () => {
    await follower.leave();
    await leader.leave();
  };
  return { leader, follower, close };
}
