import type { Backplane } from './backplane.ts';
import { redisBackplane } from './redis-backplane.ts';

/**
 * Creates a backplane on a Redis connection that reconnects automatically. Waits until Redis is
 * reachable, because a server that started without it would isolate its clients.
 *
 * @throws TypeError if the URL is invalid, or Error if `redis` is not installed.
 */
export async function connectRedis(url: string): Promise<Backplane> {
  const client = createClient(await loadRedis(), url);

  let isOutageReported = false;
  client.on('ready', () => {
    isOutageReported = false;
  });
  client.on('error', (error: NodeJS.ErrnoException) => {
    // If the host name resolves to several addresses, the error has a code but no message.
    if (!isOutageReported) {
      console.error(`doyen-signaling: waiting for Redis: ${error.message || error.code}`);
    }
    isOutageReported = true;
  });

  await client.connect();
  return redisBackplane({ client });
}

type Redis = typeof import('redis');

async function loadRedis(): Promise<Redis> {
  try {
    return await import('redis');
  } catch (cause) {
    const message = 'REDIS_URL requires the redis package. Run: npm install redis';
    throw new Error(message, { cause });
  }
}

function createClient(redis: Redis, url: string): ReturnType<Redis['createClient']> {
  try {
    // `new URL()` rejects an empty string, which the client would treat as localhost.
    return redis.createClient({ url: new URL(url).href });
  } catch (cause) {
    // Leave the URL out of the message, because it may contain a password.
    const message =
      'REDIS_URL must look like redis://host:6379 or rediss://user:password@host:6379';
    throw new TypeError(message, { cause });
  }
}
