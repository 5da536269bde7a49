import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocketServer } from 'ws';
import { testLinks } from './links.ts';

/** The subset of the Bun API used here. */
declare const Bun: {
  serve(options: {
    hostname: string;
    port: number;
    fetch(request: Request, server: { upgrade(request: Request): boolean }): void;
    websocket: object;
  }): { readonly port: number; stop(): void };
};

const native = await testLinks((_, websocket) => {
  const server = Bun.serve({
    hostname: '127.0.0.1',
    port: 0,
    fetch: (request, self) => void self.upgrade(request),
    websocket,
  });
  return { url: `ws://127.0.0.1:${server.port}`, close: () => server.stop() };
});
// Bun resolves the `ws` import to its built-in implementation.
const results = await testLinks(async (accept) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('connection', (socket) => accept(socket));
  const { port } = server.address() as AddressInfo;
  return { url: `ws://127.0.0.1:${port}`, close: () => void server.close() };
});
console.log(JSON.stringify([...native, ...results]));
process.exit();
