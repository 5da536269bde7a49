// The required transports. See election.test.ts.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { join, memory, type Transport } from '@doyen/core';
import { service } from '@doyen/core/service';
import { broadcastChannel } from '@doyen/core/transport';
import { websocket } from '@doyen/core/websocket';
import * as rtc from 'node-datachannel/polyfill';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { createSignalingServer } from '../../../signaling/src/node/server.ts';
import { webrtc } from '../../../webrtc/src/index.ts';

/** Joins a host and a guest, and returns the guest's proxy for the host's service. */
async function connect(hostTransport: Transport, guestTransport: Transport) {
  const cluster = 'conformance';
  const host = await join({ cluster, transport: hostTransport });
  const guest = await join({ cluster, transport: guestTransport, candidate: false });
  onTestFinished(async () => void (await Promise.all([host.leave(), guest.leave()])));
  service(host, 'room', () => ({ ping: () => 'pong' }));
  return service<{ ping(): string }>(guest, 'room', null);
}

it('runs one core over any transport, and needs signaling only for discovery', async () => {
  const signaling = createSignalingServer();
  const { url } = await signaling.listen({ port: 0 });
  const dataChannels = () =>
    webrtc({ signaling: url, secret: 'none', rtc, WebSocket, iceServers: [] });
  // Edge workers have no WebRTC and join this way.
  const edge = websocket({ secret: 'none' });
  const sockets = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  sockets.on('connection', (socket) => edge.accept(socket));
  onTestFinished(() => sockets.close());
  await once(sockets, 'listening');
  const edgeUrl = `ws://127.0.0.1:${(sockets.address() as AddressInfo).port}`;

  const rooms = await Promise.all([
    connect(memory(), memory()),
    connect(broadcastChannel(), broadcastChannel()),
    connect(edge, websocket({ url: edgeUrl, secret: 'none', WebSocket })),
    connect(dataChannels(), dataChannels()),
  ]);
  await Promise.all(rooms.map((room) => room.ping()));
  await signaling.close({ spreadMs: 0 });
  for (const room of rooms) expect(await room.ping()).toBe('pong');
});
