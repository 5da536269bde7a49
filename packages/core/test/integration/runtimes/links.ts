import { transportContract } from '../../../src/testing/index.ts';
import {
  type WebSocketOptions,
  type WebSocketTransport,
  websocket,
} from '../../../src/transport/websocket/index.ts';
import { type Result, resultsOf } from './results.ts';

/** A runtime-specific server that passes its sockets to `accept`. */
export interface Server {
  readonly url: string;
  readonly WebSocket?: WebSocketOptions['WebSocket'];
  close(): void;
}

/** Runs the transport contract over a runtime's sockets. */
export function testLinks(
  listen: (accept: WebSocketTransport['accept'], handlers: object) => Promise<Server> | Server,
): Promise<Result[]> {
  const setup = async () => {
    const listener = websocket({ secret: 'none' });
    const server = await listen((socket) => listener.accept(socket), listener.handlers);
    const { url, WebSocket } = server;
    const ends = [listener];
    const dialer = () => websocket({ secret: 'none', url, ...(WebSocket && { WebSocket }) });
    return { server, transport: () => ends.shift() ?? dialer() };
  };
  const capabilities = { maxBytes: 16 * 1024 * 1024, quietMs: 100 };
  return resultsOf((suite) =>
    transportContract({
      suite,
      setup,
      teardown: ({ server }) => server.close(),
      capabilities,
    }),
  );
}
