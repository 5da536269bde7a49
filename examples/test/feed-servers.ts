// The servers that the printed feeds leave to the reader. Each keeps its log in a ChatRoom.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { transformSync } from 'esbuild';
import { WebSocketServer } from 'ws';
import { readSnippet } from '../../test-support/snippet.mjs';
import type { ChatRoom, Message } from '../common/chat-room.ts';
import type { App } from './deployment.ts';

type Backend = ReturnType<App['createBackend']>;

/** A finite stream is complete once this many messages have been posted. */
export const ANSWER_LENGTH = 40;

/** Yields the messages that follow a cursor, until the stream is complete. */
export async function* readAnswer(room: ChatRoom, cursor: number): AsyncGenerator<Message> {
  for (let after = cursor; after < ANSWER_LENGTH; after += 1) {
    let unsubscribe!: () => void;
    const message = await new Promise<Message>((resolve) => {
      unsubscribe = room.subscribe({ topic: 'general', after }, resolve);
    });
    unsubscribe();
    yield message;
  }
}

/**
 * Serves snapshots of the orders, and a WebSocket that replays their changes. By default, each
 * message is a new order.
 */
export function serveOrders(
  room: ChatRoom,
  toOrder = ({ seq, text }: Message): { id: number } => ({ id: seq, seq, item: text }),
): Backend {
  return {
    handle(_request, response) {
      const changes = room.read({ topic: 'general', after: 0 }).map(toOrder);
      const list = [...new Map(changes.map((order) => [order.id, order])).values()];
      response.end(JSON.stringify({ list, cursor: room.lastSeq }));
    },
    attach(server) {
      new WebSocketServer({ server }).on('connection', (socket, request) => {
        const after = Number(queryOf(request).get('after') || room.lastSeq);
        if (!room.canReplay(after)) {
          socket.close(4410);
          return;
        }

        const send = (message: Message) => socket.send(JSON.stringify(toOrder(message)));
        socket.on('close', room.subscribe({ topic: 'general', after }, send));
      });
    },
  };
}

/** Runs the feed guide's `sendAnswer()`. Each token is a message and a line break. */
export function serveAnswer(room: ChatRoom): Backend {
  async function* readTokens(_id: string, after: number) {
    for await (const { text } of readAnswer(room, after)) yield `${text}\n`;
  }
  const snippet = readSnippet('docs/guide/feed.md', 'function sendAnswer');
  const { code } = transformSync(snippet, { loader: 'ts' });
  const sendAnswer = new Function('readTokens', `${code} return sendAnswer;`)(readTokens);

  return {
    handle(request, response) {
      const query = queryOf(request);
      sendAnswer(response, query.get('id'), Number(query.get('after')));
    },
  };
}

/** Ends the response after the last event, and answers the final cursor with 204. */
export function serveFiniteEvents(room: ChatRoom): Backend {
  return {
    handle(request, response) {
      const after = Number(request.headers['last-event-id'] ?? room.lastSeq);
      if (after === ANSWER_LENGTH) response.writeHead(204).end();
      else void sendEvents(response, readAnswer(room, after));
    },
  };
}

/** Ends each response after its replay, as a PHP script does. */
export function serveReplays(room: ChatRoom): Backend {
  return {
    handle(request, response) {
      const after = Number(request.headers['last-event-id'] ?? room.lastSeq);
      void sendEvents(response, room.read({ topic: 'general', after }));
    },
  };
}

async function sendEvents(response: ServerResponse, messages: AsyncIterable<Message> | Message[]) {
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  for await (const { seq, text } of messages) response.write(`id: ${seq}\ndata: ${text}\n\n`);
  response.end();
}

function queryOf({ url = '' }: IncomingMessage): URLSearchParams {
  return new URLSearchParams(url.split('?')[1]);
}
