import type { RequestListener } from 'node:http';
import { ChatRoom } from '../chat-room.ts';

export function createBackend(room = new ChatRoom()) {
  const handle: RequestListener = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    if (pathname === '/login') return room.logIn(request, response);
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    // An EventSource cannot see the HTTP status, so a 401 would look like an outage.
    if (!room.accepts(request.headers)) return void response.end('event: unauthorized\ndata:\n\n');
    response.flushHeaders();
    const cursor = { topic: 'general', after: Number(searchParams.get('after')) };
    const unsubscribe = room.subscribe(cursor, ({ seq, text }) => {
      response.write(`id: ${seq}\ndata: ${text}\n\n`);
    });
    response.on('close', unsubscribe);
  };
  return { room, handle };
}
