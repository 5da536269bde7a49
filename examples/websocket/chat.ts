import { type CallContext, eventStream, type SharedContext, shared } from '@doyen/core/shared';
import type { Cursor, Draft, Message } from '../chat-room.ts';

/** Runs in the leading tab only, once per connection. */
async function connect({ fail, signal }: SharedContext) {
  const socket = new WebSocket(`${location.origin.replace('http', 'ws')}/api/chat`);
  socket.onclose = (event) => fail(event, { retry: event.code !== 4401 });
  signal.onabort = () => socket.close();
  await new Promise((resolve) => socket.addEventListener('open', resolve));

  const request = (body: object) => signal.aborted || socket.send(JSON.stringify(body));
  const readers = new Map<number, (message: Message) => void>();
  let lastId = 0;
  let isAlive = true;
  socket.onmessage = (event) => {
    const { id, message } = JSON.parse(event.data);
    isAlive = true;
    readers.get(id)?.(message);
  };
  // A page cannot send protocol pings, and takes minutes to notice that its network has gone.
  const keepAlive = setInterval(() => {
    if (!isAlive) return fail(new Error('The server has gone silent'));
    isAlive = false;
    request({ type: 'ping' });
  }, 10_000);
  signal.addEventListener('abort', () => clearInterval(keepAlive));
  return {
    send: (draft: Draft, { id }: CallContext) => void request({ type: 'send', id, draft }),
    read: (cursor: Cursor) =>
      eventStream<Message>((emit) => {
        const id = ++lastId;
        readers.set(id, emit);
        request({ type: 'subscribe', id, cursor });
        return () => {
          readers.delete(id);
          request({ type: 'unsubscribe', id });
        };
      }),
  };
}

export const chat = shared('chat', connect);

/** Yields each of a topic's messages once and in order, through outages and failovers. */
export function messages(topic: string, after = 0) {
  return chat.api.read({ topic, after }, { resume: (last) => ({ topic, after: last.seq }) });
}
