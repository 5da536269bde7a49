import path from 'node:path';
import { ServerProgram } from './server-program.mjs';

export const redis = new ServerProgram({
  name: 'redis-server',
  variable: 'DOYEN_REDIS',
  ready: /ready to accept connections/,
});

/**
 * Starts a Redis that listens on a socket in `folder`, where it also keeps what it stores.
 *
 * @param {{ folder: string, isDurable?: boolean }} options `isDurable`: keeps every write.
 */
export async function startRedis({ folder, isDurable = false }) {
  const socket = path.join(folder, 'redis.sock');
  const settings = {
    port: '0',
    unixsocket: socket,
    dir: folder,
    save: '',
    appendonly: isDurable ? 'yes' : 'no',
    appendfsync: 'always',
  };
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
  const { kill } = await redis.start(args);
  return { socket, kill };
}
