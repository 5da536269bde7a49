import type { Socket } from 'socket.io-client';
import type { Cursor, Message } from './protocol.ts';

let lastId = 0;

/** Plain socket.io code: follows a topic across reconnects, until the returned function is called. */
export function subscribe(
  socket: Socket,
  cursor: Cursor,
  onMessage: (message: Message) => void,
): () => void {
  const id = `subscription:${++lastId}`;
  let { after } = cursor;
  const request = () => socket.emit('subscribe', id, { ...cursor, after });
  socket.on('connect', request).on(id, (message: Message) => {
    after = message.seq;
    onMessage(message);
  });
  if (socket.connected) request();
  return () => socket.off('connect', request).off(id).emit('unsubscribe', id);
}
