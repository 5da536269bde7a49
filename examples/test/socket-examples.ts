import type { Server } from 'node:http';
import { WebSocketServer } from 'ws';
import { readSnippet } from '../../test-support/snippet.mjs';
import type { ChatRoom } from '../common/chat-room.ts';
import { createBackend as eventSource } from '../event-source/server.ts';
import { createBackend as graphql } from '../graphql/server.ts';
import { createBackend as mqtt, startBroker } from '../mqtt/server.ts';
import { recordDeliveries } from '../mqtt/test/record-deliveries.ts';
import { createBackend as socketIo } from '../socket-io/server.ts';
import { createBackend as trpc } from '../trpc/server.ts';
import { createBackend as webSocket } from '../websocket/server.ts';
import { type App, pageOf } from './deployment.ts';

/** An app whose script exposes its handle as `resource`. */
export interface SocketExample extends App {
  readonly name: string;
  /** The messages that a page must list in order: all, those since it opened, or the latest. */
  readonly shows: 'all' | 'new' | 'latest';
  /**
   * If the server may repeat and reorder messages after a reconnect: what it has sent to the tabs,
   * in order.
   */
  readonly sent?: (room: ChatRoom) => readonly string[];
  /** Whether it handles its socket just as the README's snippet does, so fewer faults suffice. */
  readonly isVariant?: boolean;
  /** Whether a test can get its messages from `resource.listen()`. */
  readonly hasEvents?: boolean;
  /** Whether it notices a silent connection. The snippets are too short for that, and say so. */
  readonly hasKeepAlive: boolean;
  /**
   * What `error.cause` matches if a rejected token stops the example. Otherwise it keeps trying.
   */
  readonly rejection?: object;
}

const SNIPPET_PAGE = '<p id="status"></p><ul><li></li></ul>';
const SNIPPET_SCOPE = `
  import { showStatus } from '../common/page.ts';
  const base = location.origin.replace('http', 'ws');
  const button = document.createElement('button');
  globalThis.gaps = 0;
  globalThis.userId = 'ada';
  const refetch = () => gaps++;
  const item = document.querySelector('li');
  const render = (value) => (item.textContent = [value].flat().at(-1));
  const console = { ...globalThis.console, log: render, warn: refetch };`;
const MOUNT_PRICE = `
  import { createRoot } from 'react-dom/client';
  createRoot(item).render(<Price />);`;

const brokers = new WeakMap<ChatRoom, { broker: ReturnType<typeof startBroker>; sent: string[] }>();

/** Every example in the repository that shares a connection to a server. */
export const SOCKET_EXAMPLES: readonly SocketExample[] = [
  snippet('README.md', 'chat'),
  { ...snippet('packages/react/README.md', 'price', MOUNT_PRICE), isVariant: true },
  { ...snippet('docs/guide/websocket.md', "chat('ada')"), isVariant: true },
  {
    ...app('websocket', 'chat'),
    createBackend: webSocket,
    rejection: { code: 4401, reason: 'Unauthorized' },
  },
  { ...app('socket-io', 'chat'), createBackend: socketIo, rejection: { message: 'Unauthorized' } },
  { ...app('graphql', 'graphql'), createBackend: graphql, rejection: { code: 4403 } },
  {
    ...app('event-source', 'feed'),
    createBackend: eventSource,
    hasEvents: true,
    rejection: { message: 'Non-200 status code (401)' },
  },
  { ...app('trpc', 'feed'), createBackend: trpc, rejection: { message: 'UNAUTHORIZED' } },
  {
    ...app('mqtt', 'broker'),
    createBackend: (room) => mqtt(room, brokerOf(room).broker),
    shows: 'new',
    hasEvents: true,
    sent: (room) => brokerOf(room).sent,
    rejection: { code: 5 },
  },
];

/** A room has one broker, whose sessions survive a restart of the server in front of it. */
function brokerOf(room: ChatRoom) {
  const known = brokers.get(room);
  if (known) return known;
  const sent: string[] = [];
  const broker = startBroker(room).then((started) => {
    recordDeliveries(started, (text) => sent.push(text));
    return started;
  });
  brokers.set(room, { broker, sent });
  return { broker, sent };
}

function app(folder: string, handle: string) {
  const { html, script } = pageOf(folder);
  return {
    name: `examples/${folder}`,
    html,
    script: `${script}
      import { ${handle} } from '../${folder}/${handle}.ts';
      globalThis.resource = ${handle}('ada');`,
    shows: 'all',
    hasKeepAlive: true,
  } as const;
}

function snippet(file: string, handle: string, mount = ''): SocketExample {
  const code = readSnippet(file, 'new WebSocket(').replace(
    /(['`])wss:\/\/example\.com/,
    'base + $1',
  );
  return {
    name: file,
    html: SNIPPET_PAGE,
    script: `${SNIPPET_SCOPE}\n${code}${mount}\n(globalThis.resource = ${handle}).subscribe(showStatus);`,
    createBackend: createTicker,
    shows: 'latest',
    hasKeepAlive: false,
  };
}

/** Sends the latest message to each new connection, and then every new one. */
function createTicker(room: ChatRoom) {
  const attach = (server: Server) =>
    new WebSocketServer({ server }).on('connection', (socket, request) => {
      if (!room.accepts(request)) return socket.close(4401, 'Unauthorized');
      const after = room.lastSeq - 1;
      const unsubscribe = room.subscribe({ topic: 'general', after }, ({ text }) =>
        socket.send(text),
      );
      socket.on('close', unsubscribe);
    });
  return { attach, handle: room.logIn };
}
