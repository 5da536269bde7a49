import path from 'node:path';
import { ServerProgram } from './server-program.mjs';

export const redis = new ServerProgram({
  name: 'redis-server',
  variable: 'DOYEN_REDIS',
  ready: /ready to accept connections/,
});

/**
 * Starts a Redis server with its socket and data in `folder`.
 *
 * @param {{ folder: string, isDurable?: boolean, overrides?: Record<string, string> }} options
 * `isDurable` syncs every write to disk.
 */
export async function startRedis({ folder, isDurable = false, overrides = {} }) {
  const socket = path.join(folder, 'redis.sock');
  const settings = {
    port: '0',
    unixsocket: socket,
    dir: folder,
    save: '',
    appendonly: isDurable ? 'yes' : 'no',
    appendfsync: 'always',
    ...overrides,
  };
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
  const { kill } = await redis.start(args);
  return { socket, kill };
}
