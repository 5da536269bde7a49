import * as fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { MAX_EPOCH } from '../../src/base/epoch.ts';
import { type FenceVerdict, type FencingToken, judge, redisFence } from '../../src/fence/index.ts';
import { fenceContract } from '../../src/testing/contracts/fence-contract.ts';
import { type Connection, ioRedis, nodeRedis, RedisBench, RedisServer } from './redis-bench.ts';
import { token } from './token.ts';

describe.each([
  { name: 'redis', connect: nodeRedis },
  { name: 'ioredis', connect: ioRedis },
])('X3: redisFence with the $name client', ({ connect }) => {
  let server: RedisServer;
  beforeAll(async () => {
    server = await RedisServer.start(connect);
  });
  afterEach(() => server.disconnect());
  afterAll(() => server.stop());

  fenceContract({ suite: { describe, it }, setup: () => new RedisBench(server) });

  it('X1: the Redis script matches judge() for epochs up to MAX_EPOCH', async () => {
    const { client } = await server.connection();
    const epoch = fc.oneof(fc.integer({ min: 1, max: 4 }), fc.constantFrom(...HIGHEST));
    const name = fc.constantFrom('x', 'y', 'ä; =%\u{1f600}');
    const tokens = fc.array(fc.record({ cluster: name, epoch, holder: name }));
    await fc.assert(
      fc.property(tokens, async (shown) => {
        const fence = redisFence({ client, key: new RedisBench(server).key });
        let mark: FencingToken | null = null;
        for (const next of shown) {
          const verdict = judge(mark, next);
          expect(await verdictOf(fence.admit(next, []))).toBe(verdict);
          if (verdict === 'admitted') mark = next;
          expect(await fence.highestEpoch()).toBe((mark as FencingToken | null)?.epoch ?? 0);
        }
      }),
      { numRuns: 50 },
    );
  });

  it("returns every command's reply and accepts numeric arguments", async () => {
    const { client } = await server.connection();
    const { key, list } = new RedisBench(server);
    const fence = redisFence({ client, key });
    const effect = [
      ['SET', `${list}:n`, 41],
      ['INCR', `${list}:n`],
      ['GET', list],
      ['LLEN', list],
    ] as const;
    expect(await fence.admit(token(1), effect)).toEqual(['OK', 42, null, 0]);
  });

  it('X1: stores the high-water mark in a hash that never expires', async () => {
    const { client, command } = await server.connection();
    const { key } = new RedisBench(server);
    await redisFence({ client, key }).open(token(MAX_EPOCH, 'x'));
    const fields = ['cluster', 'epoch', 'holder'];
    expect(await command('HMGET', key, ...fields)).toEqual(['c', String(MAX_EPOCH), 'x']);
    expect(await command('TTL', key)).toBe(-1);
  });

  it('reloads the script when Redis no longer has it', async () => {
    const { client, command } = await server.connection();
    const fence = redisFence({ client, key: new RedisBench(server).key });
    await fence.open(token(1));
    await command('SCRIPT', 'FLUSH');
    await fence.open(token(2));
    expect(await fence.highestEpoch()).toBe(2);
  });

  it('X1: a corrupt high-water mark rejects all tokens and is not overwritten', async () => {
    const { client, command } = await server.connection();
    for (const fields of [
      ['epoch', '1'],
      ['cluster', 'c', 'epoch', 'one', 'holder', 'x'],
      ['other', '1'],
    ]) {
      const { key } = new RedisBench(server);
      await command('HSET', key, ...fields);
      const fence = redisFence({ client, key });
      await expect(fence.open(token(9))).rejects.toMatchObject({ code: 'storage-corrupt' });
      expect(await command('HLEN', key)).toBe(fields.length / 2);
    }
  });

  it.each([[['format', '2']], [['cluster', 'c', 'epoch', '1', 'holder', 'x', 'format', '2']]])(
    'E23: the newer high-water mark %j is refused and kept',
    async (fields) => {
      const { client, command } = await server.connection();
      const { key } = new RedisBench(server);
      await command('HSET', key, ...fields);
      const before = await command('HGETALL', key);

      const fence = redisFence({ client, key });
      const newer = { code: 'outdated-version' };
      await expect(fence.admit(token(2), [['SET', `${key}:x`, 1]])).rejects.toMatchObject(newer);
      await expect(fence.highestEpoch()).rejects.toMatchObject(newer);
      expect([await command('HGETALL', key), await command('GET', `${key}:x`)]).toEqual([
        before,
        null,
      ]);
    },
  );

  it('X2: open() repairs a high-water mark lost in a Redis failover', async () => {
    const { client, command } = await server.connection();
    const { key } = new RedisBench(server);
    const fence = redisFence({ client, key });
    await fence.open(token(34, 'y'));
    await command('HSET', key, 'epoch', '10', 'holder', 'x');
    await fence.open(token(34, 'y'));
    expect(await verdictOf(fence.open(token(11)))).toBe('stale');
  });

  it('X1: admits only the configured cluster', async () => {
    const { client } = await server.connection();
    const { key } = new RedisBench(server);
    const fence = redisFence({ client, key, cluster: 'orders' });
    expect(await verdictOf(fence.open(token(1)))).toBe('foreign');
    expect(await fence.highestEpoch()).toBe(0);
    await redisFence({ client, key }).open(token(1));
    expect(await verdictOf(fence.open(token(2, 'x', 'orders')))).toBe('foreign');
  });
});

describe('redisFence', () => {
  const client: Connection['client'] = { sendCommand: async () => 'OK' };

  it('M11: rejects invalid or oversized effects', async () => {
    const fence = redisFence({ client, key: 'k' });
    const many = Array.from({ length: 1025 }, () => ['PING'] as const);
    await expect(fence.admit(token(1), many)).rejects.toThrow(/effect must be at most 1024/);
    const long = ['DEL', ...many.concat(many, many, many).map(() => 'k')] as const;
    await expect(fence.admit(token(1), [long])).rejects.toThrow(/^a command must be 1 to 4096/);
    await expect(fence.admit(token(1), 'PING' as never)).rejects.toThrow(
      new TypeError('fence.admit(): effect must be an array, got "PING"'),
    );
    await expect(fence.admit(token(1), ['PING'] as never)).rejects.toThrow(
      new TypeError('fence.admit(): a command must be an array, got "PING"'),
    );
    expect(() => redisFence({ client, key: '' })).toThrow(/key must be/);
  });

  it('rejects a reply that did not come from the script', async () => {
    const fence = redisFence({ client, key: 'k' });
    await expect(fence.open(token(1))).rejects.toMatchObject({ code: 'fence-failed' });
  });
});

async function verdictOf(act: Promise<unknown>): Promise<FenceVerdict> {
  return act.then(
    () => 'admitted' as const,
    (error) => error.verdict,
  );
}

const HIGHEST = [2 ** 31, 2 ** 53 - 2 ** 33, MAX_EPOCH - 1, MAX_EPOCH];
