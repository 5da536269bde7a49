import { type CallContext, eventStream, type SharedContext, shared } from '@doyen/core/shared';
import { io } from 'socket.io-client';
import type { Cursor, Draft, Message } from '../chat-room.ts';

/** Runs in the leading tab only, once per connection. */
async function connect({ key, fail, signal }: SharedContext) {
  const socket = io({ query: { user: key }, transports: ['websocket'], reconnection: false });
  socket.on('connect_error', (error) => fail(error, { retry: error.message !== 'Unauthorized' }));
  socket.on('disconnect', (reason) => fail(new Error(reason))); // also when pings stop
  signal.onabort = () => {
    socket.close();
    socket.io.engine.transport.close(); // a pending handshake would hold up the next connection
  };
  await new Promise<void>((resolve) => socket.once('connect', resolve));

  let lastId = 0;
  return {
    send: (draft: Draft, { id }: CallContext) => socket.emitWithAck('send', id, draft),
    read: (cursor: Cursor) =>
      eventStream<Message>((emit) => {
        const id = `subscription:${++lastId}`;
        socket.on(id, emit).emit('subscribe', id, cursor);
        return () => socket.off(id).emit('unsubscribe', id);
      }),
  };
}

export const chat = shared('chat', connect, { keyed: true, idempotent: ['send'] });

/** Yields each of a topic's messages once and in order, through outages, failovers and logins. */
export function messages(user: string, topic: string) {
  const resume = ({ seq }: Message) => ({ topic, after: seq });
  return chat(user).api.read({ topic, after: 0 }, { resume });
}
