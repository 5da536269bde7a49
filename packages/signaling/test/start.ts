import { afterEach } from 'vitest';
import { createSignalingServer, type SignalingServerOptions } from '../src/node/server.ts';
import { RawSocket } from './raw-socket.ts';

/** Has each test of a file begin with `start()`, and end whatever it has started, the last first. */
export function starting(room: string) {
  const undo: (() => unknown)[] = [];
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) await step();
  });

  /** A server, and clients of one room. */
  async function start(options: SignalingServerOptions = {}) {
    const server = createSignalingServer(options);
    undo.push(() => server.close());
    const { url, port } = await server.listen();
    const open = (headers: Record<string, string> = {}): RawSocket => {
      const raw = new RawSocket(`${url}/rooms/${room}`, { headers });
      undo.push(() => raw.socket.terminate());
      return raw;
    };
    return { server, url, port, open };
  }

  return { start, undo };
}
