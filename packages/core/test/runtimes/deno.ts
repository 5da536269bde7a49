import type { Socket } from '../../src/transport/websocket/index.ts';
import { testLinks } from './links.ts';

/** What is used of Deno here. */
declare const Deno: {
  serve(
    options: object,
    handler: (request: Request) => Response,
  ): { readonly addr: { readonly port: number } };
  exit(): void;
  upgradeWebSocket(request: Request): { readonly socket: Socket; readonly response: Response };
};

const results = await testLinks((accept) => {
  // Its own way to close waits for sockets that are closing.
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
// Otherwise it waits 15 s for sockets whose ends have been closed.
Deno.exit();
