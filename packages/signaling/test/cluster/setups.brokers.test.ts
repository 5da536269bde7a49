// The ways in which Redis, NATS and their clients are set up in production.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { connect as connectNats } from '@nats-io/transport-node';
import { Cluster, Redis } from 'ioredis';
import { createCluster } from 'redis';
import { type TestContext, test, vi } from 'vitest';
import {
  startRedisCluster,
  startRedisPair,
} from '../../../../test-support/brokers/redis-network.mjs';
import { roomIdOf } from '../../src/index.ts';
import { createSignalingServer, natsBackplane, redisBackplane } from '../../src/node/server.ts';
import { CONNECT, type Connected } from '../hosts/backplanes.ts';
import { Broker } from '../hosts/broker.ts';
import { RawSocket } from '../raw-socket.ts';

vi.setConfig({ testTimeout: 90_000 });
const EVENTUALLY = { timeout: 30_000, interval: 100 };
const namespace = 'default';

async function startInstance({ onTestFinished }: TestContext, { backplane, end }: Connected) {
  const errors: string[] = [];
  const onError = (error: unknown) => void errors.push(String(error));
  const server = createSignalingServer({ backplane, onError });
  onTestFinished(async () => {
    await server.close();
    await end();
  });
  const { url, port } = await server.listen();
  const readiness = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).json();
  return { url, errors, readiness };
}

type Instance = Awaited<ReturnType<typeof startInstance>>;

async function expectShared({ expect }: TestContext, ...instances: Instance[]): Promise<void> {
  for (const { readiness } of instances) {
    await expect.poll(readiness, EVENTUALLY).toEqual({ status: 'ok', instances: instances.length });
  }

  const room = roomIdOf(crypto.randomUUID());
  for (const [index, { url }] of instances.entries()) {
    const { peers } = await new RawSocket(`${url}/rooms/${room}`).enter();
    expect(peers).toHaveLength(index);
  }
}

/** Like a DNS name for the primary: a change of `target` affects only new connections. */
async function startEndpoint({ onTestFinished }: TestContext, at: string, target: () => string) {
  const sockets: Socket[] = [];
  const proxy = createServer((socket) => {
    const upstream = connect(target());
    for (const end of [socket, upstream]) sockets.push(end.on('error', () => undefined));
    socket.pipe(upstream).pipe(socket);
  });
  await once(proxy.listen(at), 'listening');

  function disconnect(): void {
    for (const socket of sockets.splice(0)) socket.destroy();
  }
  onTestFinished(() => {
    disconnect();
    proxy.close();
  });
  return { at, namespace, disconnect };
}

test.concurrent.for(['redis', 'ioredis'] as const)(
  'S13d: an instance whose %s client stays on a demoted primary reports that, and reconnects',
  async (client, context) => {
    const { expect } = context;
    const { first, second, failOver } = await startRedisPair(context.onTestFinished);
    let primary = first;
    const one = await startEndpoint(context, `${first.socket}.1`, () => primary.socket);
    const two = await startEndpoint(context, `${first.socket}.2`, () => primary.socket);
    const moved = await startInstance(context, await CONNECT[client](one));
    const stuck = await startInstance(context, await CONNECT[client](two));
    await expectShared(context, moved, stuck);

    await failOver();
    primary = second;
    one.disconnect();

    await expect
      .poll(() => stuck.errors, EVENTUALLY)
      .toEqual([expect.stringContaining('does not hear this one')]);
    await expectShared(context, moved, stuck);
  },
);

test.concurrent('S13e: plain clients share rooms through any nodes of a Redis Cluster', async (context) => {
  const { first, second } = await startRedisCluster(context.onTestFinished);
  const rootNodes = [{ url: `redis://127.0.0.1:${first.port}` }];
  const nodes = [{ host: '127.0.0.1', port: first.port }];
  for (const client of [createCluster({ rootNodes }), new Cluster(nodes, { lazyConnect: true })]) {
    const create = () => redisBackplane({ client: client as never });
    context.expect(create).toThrow(TypeError);
    context.expect(create).toThrow('Pass a plain client');
  }

  await expectShared(
    context,
    await startInstance(context, await CONNECT.redis({ at: first.socket, namespace })),
    await startInstance(context, await CONNECT.ioredis({ at: second.socket, namespace })),
  );
});

test.concurrent('S13e: an ioredis client needs no offline queue', async (context) => {
  const broker = await Broker.start('ioredis');
  context.onTestFinished(() => broker.close());
  function start(): Promise<Instance> {
    const client = new Redis({ path: broker.at, enableOfflineQueue: false });
    const end = () => client.disconnect();
    return startInstance(context, { backplane: redisBackplane({ client }), end });
  }
  await expectShared(context, await start(), await start());
});

test.concurrent('S13e: a NATS connection with noEcho is refused by name', async (context) => {
  const broker = await Broker.start('nats');
  context.onTestFinished(() => broker.close());
  const connection = await connectNats({ port: Number(broker.at), noEcho: true });
  context.onTestFinished(() => connection.close());
  context.expect(() => natsBackplane({ connection })).toThrow('noEcho');
});
