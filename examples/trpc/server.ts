import { EventEmitter } from 'node:events';
import type { RequestListener } from 'node:http';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import { ChatRoom } from '../common/chat-room.ts';
import { router } from './router.ts';

export function createBackend(room = new ChatRoom()) {
  const posts = new EventEmitter().setMaxListeners(0);
  room.onPost = () => posts.emit('post');

  const handleTrpc = createHTTPHandler({
    router,
    basePath: '/trpc/',
    createContext: ({ req }) => ({ user: room.accepts(req) ? room.user : null, room, posts }),
  });
  const handle: RequestListener = (request, response) => {
    if (request.url === '/login') room.logIn(request, response);
    else handleTrpc(request, response);
  };

  return { room, handle };
}
