// Clients for the checkpoint store. Any worker can read, but only the newest leader can write.
import { httpFence, redisFence } from '@doyen/core/fence';
import { createClient } from 'redis';
import { CLUSTER } from './job.mjs';

/**
 * @typedef {object} Checkpoints
 * @property {{ open(token: import('@doyen/core').FencingToken): Promise<void> }} fence
 * @property {() => Promise<import('./job.mjs').Checkpoint | null>} read resolves with null if empty
 * @property {(token: import('@doyen/core').FencingToken, checkpoint:
 *   import('./job.mjs').Checkpoint) => Promise<void>} write rejects with a `FencedError` and writes
 *   nothing if the token is stale
 */

/** @returns {Promise<Checkpoints>} A client for an `http:` or `redis:` URL. */
export function openCheckpoints(url) {
  return url.startsWith('redis:') ? redisCheckpoints(url) : httpCheckpoints(url);
}

async function httpCheckpoints(url) {
  const fence = httpFence({
    url,
    fetch(request) {
      request.headers.set('authorization', `Bearer ${process.env.STORE_TOKEN}`);
      return fetch(request);
    },
  });
  return {
    fence,
    async read() {
      const response = await fetch(url);
      if (!response.ok) throw new Error(`reading ${url}: status ${response.status}`);
      return response.json();
    },
    async write(token, checkpoint) {
      const body = JSON.stringify(checkpoint);
      const response = await fence.admit(token, { method: 'PUT', body });
      await response.body?.cancel();
      if (!response.ok) throw new Error(`writing ${url}: status ${response.status}`);
    },
  };
}

/** The keys share a hash slot, so one script can use them all on Redis Cluster. */
const KEYS = {
  fence: `{${CLUSTER}}:fence`,
  checkpoint: `{${CLUSTER}}:checkpoint`,
  journal: `{${CLUSTER}}:journal`,
};

async function redisCheckpoints(url) {
  const client = await connect({ url });
  const fence = redisFence({ client, key: KEYS.fence, cluster: CLUSTER });
  return {
    fence,
    async read() {
      return JSON.parse(String((await client.get(KEYS.checkpoint)) ?? 'null'));
    },
    async write(token, checkpoint) {
      const text = JSON.stringify(checkpoint);
      // The token check and both commands run atomically.
      await fence.admit(token, [
        ['SET', KEYS.checkpoint, text],
        ['RPUSH', KEYS.journal, text],
      ]);
    },
  };
}

/** All checkpoints that were ever written to Redis, oldest first. */
export async function redisJournal(socket) {
  const client = await connect({ socket });
  try {
    const entries = await client.lRange(KEYS.journal, 0, -1);
    return entries.map((entry) => JSON.parse(String(entry)));
  } finally {
    client.destroy();
  }
}

function connect(options) {
  // Commands fail while disconnected. The client reconnects automatically.
  const client = createClient(options).on('error', (error) => console.error(String(error)));
  return client.connect();
}
