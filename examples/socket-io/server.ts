import type { Server as HttpServer } from 'node:http';
import { Server, type Socket } from 'socket.io';
import { ChatRoom, type Draft } from '../common/chat-room.ts';

/**
 * An ordinary socket.io server with rooms. It does not replay the messages that a client missed.
 */
export function createBackend(room = new ChatRoom()) {
  const io = new Server({
    destroyUpgrade: false, // Vite has its own WebSocket on the same port
    serveClient: false,
    // A client detects a dead connection after the sum of these two, which is 45 s by default.
    pingInterval: 10_000,
    pingTimeout: 10_000,
  });
  io.use(({ handshake }, next) =>
    next(room.accepts(handshake) ? undefined : new Error('Unauthorized')),
  );
  io.on('connection', (socket) => serve(socket, room));
  announceMembers(io);
  // `socket.to()` would skip the sender's connection, which all of the sender's tabs share.
  room.onPost = (message) => io.to(`topic:${message.topic}`).emit('message', message);
  return { io, attach: (server: HttpServer) => io.attach(server), handle: room.logIn };
}

/** Sends a room's members to a connection that joins it, and from then on only the changes. */
function announceMembers(io: Server): void {
  const { adapter, sockets } = io.sockets;
  const userOf = (id: string): string => sockets.get(id)?.data.user;
  function announce(event: 'joined' | 'left', name: string, id: string): void {
    if (!name.startsWith('topic:')) return;
    const topic = name.slice('topic:'.length);
    const user = userOf(id);
    const others = [...(adapter.rooms.get(name) ?? [])].filter((it) => it !== id).map(userOf);
    if (event === 'joined') io.to(id).emit('members', topic, [...new Set([...others, user])]);
    // A user can have several connections, on other devices or during a failover. Announce only the
    // first one that joins and the last one that leaves.
    if (!others.includes(user)) io.to(name).except(id).emit(event, topic, user);
  }
  adapter.on('join-room', (name, id) => announce('joined', name, id));
  adapter.on('leave-room', (name, id) => announce('left', name, id));
}

function serve(socket: Socket, room: ChatRoom): void {
  socket.data.user = room.user;
  /**
   * Handles a request, and replies with `false` if the handler throws. A client can send any
   * arguments, and an uncaught error in a listener would crash the process.
   */
  function answer<Args extends unknown[]>(event: string, handle: (...args: Args) => unknown): void {
    socket.on(event, async (...args) => {
      const reply = typeof args.at(-1) === 'function' ? args.pop() : undefined;
      try {
        const result = await handle(...(args as Args));
        reply?.(result);
      } catch (error) {
        console.warn(`A ${event} request failed: ${error}`);
        reply?.(false);
      }
    });
  }
  answer('join', async (topic: string) => {
    const isAllowed = await room.mayRead(topic);
    if (isAllowed) await socket.join(`topic:${topic}`);
    return isAllowed;
  });
  answer('leave', (topic: string) => socket.leave(`topic:${topic}`));
  answer('history', async (topic: string) =>
    (await room.mayRead(topic)) ? room.read({ topic, after: 0 }) : false,
  );
  answer('send', async (id: string, draft: Draft) => {
    const isAllowed = await room.mayRead(draft.topic);
    if (isAllowed) room.post(id, draft);
    return isAllowed;
  });
}
