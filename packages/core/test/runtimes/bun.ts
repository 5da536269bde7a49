import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocketServer } from 'ws';
import { testLinks } from './links.ts';

// Bun resolves the `ws` import to its built-in implementation.
const results = await testLinks(async (accept) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('connection', (socket) => accept(socket));
  const { port } = server.address() as AddressInfo;
  return { url: `ws://127.0.0.1:${port}`, close: () => void server.close() };
});
console.log(JSON.stringify(results));
process.exit();
