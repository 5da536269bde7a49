import type { Server as HttpServer } from 'node:http';
import { Server, type Socket } from 'socket.io';
import { ChatRoom, type Cursor, type Draft } from '../chat-room.ts';

export function createBackend(room = new ChatRoom()) {
  const io = new Server({
    destroyUpgrade: false, // Vite has its own WebSocket on the same port
    serveClient: false,
    pingInterval: 10_000, // clients give up after these two together, which by default is 45 s
    pingTimeout: 10_000,
  });
  io.use(({ handshake }, next) =>
    next(room.accepts(handshake) ? undefined : new Error('Unauthorized')),
  );
  io.on('connection', (socket) => serve(socket, room));
  return { io, attach: (server: HttpServer) => io.attach(server), handle: room.logIn };
}

function serve(socket: Socket, room: ChatRoom): void {
  const subscriptions = new Map<string, () => void>();
  socket.on('send', (id: string, draft: Draft, acknowledge: () => void) => {
    room.post(id, draft);
    acknowledge();
  });
  socket.on('subscribe', (id: string, cursor: Cursor) => {
    const deliver = (message: object) => socket.emit(id, message);
    subscriptions.set(id, room.subscribe(cursor, deliver));
  });
  socket.on('unsubscribe', (id: string) => {
    subscriptions.get(id)?.();
    subscriptions.delete(id);
  });
  socket.on('disconnect', () => {
    for (const unsubscribe of subscriptions.values()) unsubscribe();
  });
}
