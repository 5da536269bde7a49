import type { Server as HttpServer } from 'node:http';
import { Server, type Socket } from 'socket.io';
import { ChatRoom, type Draft } from '../chat-room.ts';

/** An ordinary socket.io server: a connection is in a room or not, and nothing is replayed. */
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
  room.onPost = (message) => io.to(`topic:${message.topic}`).emit('message', message);
  return { io, attach: (server: HttpServer) => io.attach(server), handle: room.logIn };
}

function serve(socket: Socket, room: ChatRoom): void {
  socket.on('join', async (topic: string, reply: (isAllowed: boolean) => void) => {
    const isAllowed = await room.mayRead(topic);
    if (isAllowed) await socket.join(`topic:${topic}`);
    reply(isAllowed);
  });
  socket.on('leave', (topic: string) => socket.leave(`topic:${topic}`));
  socket.on('history', async (topic: string, reply: (messages: object[]) => void) => {
    reply((await room.mayRead(topic)) ? room.read({ topic, after: 0 }) : []);
  });
  socket.on('send', (id: string, draft: Draft, acknowledge: () => void) => {
    room.post(id, draft);
    acknowledge();
  });
}
