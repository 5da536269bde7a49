import type { Server } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import { ChatRoom } from '../common/chat-room.ts';

export function createBackend(room = new ChatRoom()) {
  const sockets = new WebSocketServer({ noServer: true });
  const attach = (server: Server) =>
    server.on('upgrade', (request, stream, head) => {
      // Vite has its own WebSocket on the same port.
      if (request.url?.split('?')[0] !== '/api/chat') return;
      sockets.handleUpgrade(request, stream, head, (socket) => {
        socket.on('error', console.error);
        // A page cannot see the HTTP status of a refused upgrade, but it can see a close code.
        if (room.accepts(request)) serve(socket, room);
        else socket.close(4401, 'Unauthorized');
      });
    });
  return { sockets, attach, handle: room.logIn };
}

function serve(socket: WebSocket, room: ChatRoom): void {
  const subscriptions = new Map<number, () => void>();
  socket.on('message', (data) => {
    const { type, id, draft, cursor } = JSON.parse(String(data));
    if (type === 'ping') socket.send('{}');
    else if (type === 'send') room.post(id, draft);
    else if (type === 'subscribe') {
      const deliver = (message: object) => socket.send(JSON.stringify({ id, message }));
      subscriptions.set(id, room.subscribe(cursor, deliver));
    } else if (type === 'unsubscribe') {
      subscriptions.get(id)?.();
      subscriptions.delete(id);
    }
  });
  socket.on('close', () => {
    for (const unsubscribe of subscriptions.values()) unsubscribe();
  });
}
