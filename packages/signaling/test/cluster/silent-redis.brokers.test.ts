import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { test } from 'vitest';
import { createSignalingServer } from '../../src/node/server.ts';
import { CONNECT } from '../hosts/backplanes.ts';
import { Broker } from '../hosts/broker.ts';
import { untilFetched } from '../once.ts';

test.concurrent.for(['redis', 'ioredis'] as const)(
  'S13: silent %s connections are reported and replaced',
  { timeout: 90_000 },
  async (client, { onTestFinished }) => {
    const broker = await Broker.start(client);
    const sockets: Socket[] = [];
    const at = `${broker.at}.proxy`;
    let isMuted = false;
    const proxy = createServer((socket) => {
      const upstream = connect(broker.at);
      for (const end of [socket, upstream]) sockets.push(end.on('error', () => undefined));
      if (!isMuted) socket.pipe(upstream).pipe(socket);
    }).listen(at);
    await once(proxy, 'listening');
    const { backplane, end } = await CONNECT[client]({ at, namespace: 'default' });
    const server = createSignalingServer({ backplane, onError: () => undefined });
    onTestFinished(async () => {
      await server.close();
      end();
      for (const socket of sockets) socket.destroy();
      proxy.close();
      await broker.close();
    });
    const { port } = await server.listen();
    const untilStatus = (status: number) =>
      untilFetched(
        async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).status === status,
        20_000,
      );
    await untilStatus(200);
    isMuted = true;
    for (const socket of sockets) socket.unpipe();
    await untilStatus(503);
    isMuted = false;
    await untilStatus(200);
  },
);
