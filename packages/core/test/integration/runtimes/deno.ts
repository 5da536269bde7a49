import type { Socket } from '../../../src/transport/websocket/index.ts';
import { testLinks } from './links.ts';

/** The subset of the Deno API used here. */
declare const Deno: {
  serve(
    options: object,
    handler: (request: Request) => Response,
  ): { readonly addr: { readonly port: number } };
  exit(): void;
  upgradeWebSocket(request: Request): { readonly socket: Socket; readonly response: Response };
};

const results = await testLinks((accept) => {
  // Stop the server with a signal, because a graceful shutdown waits for closing sockets.
  const end = new AbortController();
  const { signal } = end;
  const options = { hostname: '127.0.0.1', port: 0, signal, onListen: () => undefined };
  const server = Deno.serve(options, (request) => {
    const { socket, response } = Deno.upgradeWebSocket(request);
    accept(socket);
    return response;
  });
  return { url: `ws://127.0.0.1:${server.addr.port}`, close: () => end.abort() };
});
console.log(JSON.stringify(results));
// Otherwise Deno waits 15 s for closed sockets.
Deno.exit();
