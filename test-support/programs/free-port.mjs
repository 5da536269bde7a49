// @ts-check
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

// Below the ephemeral range, or an outgoing socket could take a port before its server listens, or
// while that restarts.
let nextPort = randomInt(20_000, 30_000);

/** Returns a free port on loopback, for a program that cannot choose one itself. */
export async function freePort() {
  for (;;) {
    const port = nextPort++;
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      if (Object(error).code !== 'EADDRINUSE') throw error;
    }
  }
}
