import type { Backplane } from './backplane.ts';
import { redisBackplane } from './redis-backplane.ts';

/**
 * Connects to Redis and makes a backplane of that connection, which comes back by itself. Waits while Redis
 * is away: the clients of a server that started without it would not meet those of other servers.
 *
 * @throws TypeError for a wrong URL, Error when the package `redis` is not installed.
 */
export async function connectRedis(url: string): Promise<Backplane> {
  const client = createClient(await loadRedis(), url);
  let isOutageTold = false;
  client.on('ready', () => {
    isOutageTold = false;
  });
  client.on('error', (error: NodeJS.ErrnoException) => {
    // For a host name with several addresses the error has a code, and no message.
    if (!isOutageTold)
      console.error(`doyen-signaling: waits for Redis: ${error.message || error.code}`);
    isOutageTold = true;
  });
  await client.connect();
  return redisBackplane({ client });
}

type Redis = typeof import('redis');

async function loadRedis(): Promise<Redis> {
  try {
    return await import('redis');
  } catch (cause) {
    const message = 'REDIS_URL needs the package redis beside @doyen/signaling: npm install redis';
    throw new Error(message, { cause });
  }
}

function createClient(redis: Redis, url: string): ReturnType<Redis['createClient']> {
  try {
    // With an empty URL the client would connect to a Redis on this machine, so `new URL` checks it first.
    return redis.createClient({ url: new URL(url).href });
  } catch (cause) {
    // The message does not show the given URL, which may hold a password.
    const message = 'REDIS_URL must be like redis://host:6379 or rediss://user:password@host:6379';
    throw new TypeError(message, { cause });
  }
}
