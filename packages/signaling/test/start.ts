import { afterEach } from 'vitest';
import { createSignalingServer, type SignalingServerOptions } from '../src/node/server.ts';
import { RawSocket } from './raw-socket.ts';

/** Provides `start()`, and cleans up in reverse order after each test. */
export function starting(room: string) {
  const undo: (() => unknown)[] = [];
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) await step();
  });

  /** Starts a server and returns helpers for connecting to one room. */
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
