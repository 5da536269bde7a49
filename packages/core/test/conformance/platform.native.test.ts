// The required transports, technologies and use cases. See election.test.ts.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join, memory, type Transport } from '@doyen/core';
import { service } from '@doyen/core/service';
import { simulate } from '@doyen/core/testing';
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
  const dataChannels = () => webrtc({ signaling: url, rtc, WebSocket, iceServers: [] });
  // Edge workers have no WebRTC and join this way.
  const edge = websocket();
  const sockets = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  sockets.on('connection', (socket) => edge.accept(socket));
  onTestFinished(() => sockets.close());
  await once(sockets, 'listening');
  const edgeUrl = `ws://127.0.0.1:${(sockets.address() as AddressInfo).port}`;

  const rooms = await Promise.all([
    connect(memory(), memory()),
    connect(broadcastChannel(), broadcastChannel()),
    connect(edge, websocket({ url: edgeUrl, WebSocket })),
    connect(dataChannels(), dataChannels()),
  ]);
  await Promise.all(rooms.map((room) => room.ping()));
  await signaling.close({ spreadMs: 0 });
  for (const room of rooms) expect(await room.ping()).toBe('pong');
});

it('is a pnpm workspace built on simple-peer, Yjs, y-websocket, Vite, Vitest and Playwright', () => {
  const manifest = (folder: string) =>
    JSON.parse(
      readFileSync(new URL(`../../../../${folder}/package.json`, import.meta.url), 'utf8'),
    );
  expect(manifest('.').packageManager).toMatch(/^pnpm@/);
  expect(manifest('packages/webrtc').devDependencies).toHaveProperty('simple-peer');
  expect(manifest('packages/yjs').devDependencies).toHaveProperty('y-websocket');
  expect(manifest('packages/yjs').peerDependencies).toHaveProperty('yjs');
  for (const tool of ['vite', 'vitest', '@playwright/test']) {
    expect(manifest('.').devDependencies).toHaveProperty([tool]);
  }
});

// demo/e2e runs both use cases on the demo's pages.
it.each([
  ['one tab owns the sync socket', 'tabs'],
  ['one browser runs the coordinator', 'mesh'],
] as const)('%s, and another takes over when it closes', async (_, engine) => {
  const sim = simulate({ engine, seed: 1, nodes: ['a', 'b', 'c'], jitter: false });
  const owners = new Set<string>();
  const [, , api] = sim.ids.map((id) =>
    service(sim.node(id), 'resource', ({ signal }) => {
      owners.add(id);
      signal.onabort = () => owners.delete(id);
      return { owners: () => [...owners] };
    }),
  );
  const ask = async () => (await Promise.all([api?.owners(), sim.run(5000)]))[0];
  expect(await ask()).toEqual(['a']);
  sim.leave('a');
  expect(await ask()).toEqual(['b']);
});
