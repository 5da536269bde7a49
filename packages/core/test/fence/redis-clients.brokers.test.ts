import { Cluster, Redis } from 'ioredis';
import { createCluster, createSentinel } from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import { startRedisCluster } from '../../../../test-support/brokers/redis-network.mjs';
import { redisFence } from '../../src/fence/index.ts';
import { token } from './token.ts';

test('X3e: redisFence works on every node of a Redis Cluster, with both clients', async () => {
  const { first } = await startRedisCluster(onTestFinished);
  const redis = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${first.port}` }] });
  await redis.connect();
  onTestFinished(() => redis.destroy());
  const ioredis = new Cluster([{ host: '127.0.0.1', port: first.port }]);
  onTestFinished(() => ioredis.disconnect());

  // These tags have the slots 15495 and 3300.
  for (const tag of ['{a}', '{b}']) {
    const older = redisFence({ client: redis, key: `${tag}:fence` });
    const newer = redisFence({ client: ioredis, key: `${tag}:fence` });
    const effect = [['INCR', `${tag}:count`]] as const;
    expect(await older.admit(token(1), effect)).toEqual([1]);
    expect(await newer.admit(token(2), effect)).toEqual([2]);
    await expect(older.admit(token(1), effect)).rejects.toMatchObject({ verdict: 'stale' });
    expect([await older.highestEpoch(), await newer.highestEpoch()]).toEqual([2, 2]);
  }
}, 60_000);

test('X3e: redisFence refuses a client with a keyPrefix', () => {
  const prefix = { keyPrefix: 'app:' };
  const clients = [
    new Redis({ lazyConnect: true, ...prefix }),
    new Cluster([], { lazyConnect: true, ...prefix }),
    new Cluster([], { lazyConnect: true, redisOptions: prefix }),
  ];
  for (const client of clients) {
    expect(() => redisFence({ client, key: 'k' })).toThrow(TypeError);
    expect(() => redisFence({ client, key: 'k' })).toThrow(/keyPrefix.*"app:k"/);
  }
});

test('X3e: redisFence refuses a client from createSentinel() by name', () => {
  const client = createSentinel({ name: 'main', sentinelRootNodes: [] });
  expect(() => redisFence({ client: client as never, key: 'k' })).toThrow('createSentinel()');
});
