import { type CallContext, type Context, eventStream, shared } from '@doyen/core/shared';
import { io } from 'socket.io-client';
import { subscribe } from './client.ts';
import type { Cursor, Draft, Message } from './protocol.ts';

/** Runs in the leading tab only. */
function connect({ signal }: Context) {
  const socket = io({ transports: ['websocket'] });
  signal.onabort = () => socket.close();
  return {
    send: (draft: Draft, { id }: CallContext) => socket.emitWithAck('send', id, draft),
    read: (cursor: Cursor) => eventStream<Message>((emit) => subscribe(socket, cursor, emit)),
  };
}

export const chat = shared('chat', connect, { retry: ['send'] });

/** Yields each of a topic's messages once and in order, whichever tab leads. */
export function messages(topic: string, after = 0) {
  return chat.api.read({ topic, after }, { resume: (last) => ({ topic, after: last.seq }) });
}
