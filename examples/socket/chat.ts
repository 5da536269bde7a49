import { type CallContext, type SharedContext, shared } from '@doyen/core/shared';
import { io } from 'socket.io-client';
import type { Draft, Message } from '../chat-room.ts';

/** Runs in the leading tab only, once per connection. */
async function connect({ key, onTopic, fail, signal }: SharedContext<undefined, Message>) {
  const socket = io({ query: { user: key }, transports: ['websocket'], reconnection: false });
  socket.on('connect_error', (error) => fail(error, { retry: error.message !== 'Unauthorized' }));
  socket.on('disconnect', (reason) => fail(new Error(reason))); // also when pings stop
  signal.onabort = () => {
    socket.close();
    socket.io.engine.transport.close(); // a pending handshake would hold up the next connection
  };
  await new Promise<void>((resolve) => socket.once('connect', resolve));

  onTopic(async ({ topic, emit, signal }) => {
    const onMessage = (message: Message) => message.topic === topic && emit(message);
    socket.on('message', onMessage);
    signal.onabort = () => socket.off('message', onMessage).emit('leave', topic);
    if (!(await socket.emitWithAck('join', topic))) throw new Error('You may not read this room');
  });
  return {
    history: (topic: string): Promise<Message[]> => socket.emitWithAck('history', topic),
    send: (draft: Draft, { id }: CallContext) => socket.emitWithAck('send', id, draft),
  };
}

export const chat = shared('chat', connect, { keyed: true, idempotent: ['history', 'send'] });

/** Passes a room's earlier and new messages to `merge`, until the returned function is called. */
export function follow(user: string, topic: string, merge: (messages: Message[]) => void) {
  const { api, listen } = chat(user);
  let isFollowing = true; // the history can arrive after the user has gone to another room
  const onGap = () => api.history(topic).then((all) => isFollowing && merge(all), console.error);
  const stop = listen((message) => merge([message]), { topic, onGap });
  return () => {
    isFollowing = false;
    stop();
  };
}
