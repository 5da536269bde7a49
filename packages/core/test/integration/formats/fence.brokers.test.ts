import { it, onTestFinished } from 'vitest';
import { expectMarkIntact } from '../../../../../test-support/formats/fence.ts';
import { samples } from '../../../../../test-support/formats/samples.ts';
import { redisFence } from '../../../src/fence/index.ts';
import { nodeRedis, RedisServer } from '../../fence/redis-bench.ts';

it('keeps the mark of a fence that 0.1 stored in Redis', async () => {
  const server = await RedisServer.start(nodeRedis);
  onTestFinished(() => server.stop());
  const { client, command } = await server.connection();
  for (const [key, hash] of samples<[string, Record<string, string>]>('0.1/fence-redis')) {
    await command('HSET', key, ...Object.entries(hash).flat());
  }

  await expectMarkIntact(redisFence({ client, key: 'clé 🔑' }));
});
