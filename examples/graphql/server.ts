import { randomUUID } from 'node:crypto';
import { EventEmitter, on } from 'node:events';
import type { Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildSchema } from 'graphql';
import { useServer as serveGraphql } from 'graphql-ws/use/ws';
import { WebSocketServer } from 'ws';
import { ChatRoom } from '../common/chat-room.ts';

const schema = buildSchema(`
  type Message { seq: Int!, text: String! }
  type Query { messages: [Message!]! }
  type Mutation { post(text: String!): Boolean }
  type Subscription { posted: Int! }
`);

// on() yields an array of each event's arguments.
Object.assign(schema.getSubscriptionType()?.getFields()['posted'] ?? {}, {
  resolve: ([seq]: [number]) => seq,
});

/** Like most GraphQL servers, this one does not replay what a subscriber has missed. */
export function createBackend(room = new ChatRoom(), queryMs = 0) {
  const all = { topic: 'general', after: 0 };
  const changes = new EventEmitter().setMaxListeners(0);
  room.subscribe(all, ({ seq }) => changes.emit('posted', seq));
  const roots = {
    query: { messages: () => sleep(queryMs, room.read(all)) },
    mutation: { post: ({ text }: { text: string }) => room.post(randomUUID(), { ...all, text }) },
    subscription: { posted: () => on(changes, 'posted') },
  };
  const sockets = new WebSocketServer({ noServer: true });
  serveGraphql({ schema, roots, onConnect: ({ extra }) => room.accepts(extra.request) }, sockets);
  const attach = (server: Server) =>
    server.on('upgrade', (request, stream, head) => {
      // Vite has its own WebSocket on the same port.
      if (request.url?.split('?')[0] !== '/api/graphql') return;
      sockets.handleUpgrade(request, stream, head, (socket) => {
        sockets.emit('connection', socket, request);
      });
    });
  return { sockets, attach, handle: room.logIn };
}
