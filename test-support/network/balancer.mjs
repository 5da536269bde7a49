import { once } from 'node:events';
import net from 'node:net';
import { pipeline } from 'node:stream';

/**
 * Starts a round-robin TCP balancer for the ports in `backends`. It knows nothing of their health.
 */
export async function startBalancer() {
  /** @type {number[]} */
  const backends = [];
  /** @type {Set<net.Socket>} */
  const sockets = new Set();
  let turn = 0;
  const server = net.createServer({ noDelay: true }, (near) => {
    const port = backends[turn++ % backends.length];
    if (port === undefined) return void near.destroy();
    sockets.add(near);
    const far = net.connect({ host: '127.0.0.1', port, noDelay: true });
    pipeline(near, far, near, () => sockets.delete(near));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    backends,
    port: /** @type {net.AddressInfo} */ (server.address()).port,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
