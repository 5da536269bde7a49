import { readFileSync } from 'node:fs';
import type { RequestListener, Server } from 'node:http';
import { WebSocketServer } from 'ws';
import { readSnippet } from '../../test-support/snippet.ts';
import type { ChatRoom } from '../chat-room.ts';
import { createBackend as eventSource } from '../event-source/server.ts';
import { createBackend as graphql } from '../graphql/server.ts';
import { createBackend as socketIo } from '../socket/server.ts';
import { createBackend as webSocket } from '../websocket/server.ts';

export interface SocketExample {
  readonly name: string;
  readonly html: string;
  /** The page's script, which exposes its handle as `resource`. Imports start at `examples/graphql`. */
  readonly script: string;
  readonly createBackend: (room: ChatRoom) => {
    handle: RequestListener;
    attach?: (server: Server) => unknown;
  };
  /** How many of the newest messages the page must list, each once and in order. */
  readonly shown: number;
  /** What `error.cause` matches if a rejected token stops the example. Otherwise it keeps trying. */
  readonly rejection?: object;
}

const SNIPPET_PAGE = '<p id="status"></p><ul><li></li></ul>';
const SNIPPET_SCOPE = `
  import { showStatus } from '../page.ts';
  const url = location.origin.replace('http', 'ws');
  const button = document.createElement('button');
  const item = document.querySelector('li');
  const render = (value) => (item.textContent = [value].flat().at(-1));`;
const MOUNT_PRICE = `
  import { createRoot } from 'react-dom/client';
  createRoot(item).render(<Price />);`;

/** Every example in the repository that shares a connection to a server. */
export const SOCKET_EXAMPLES: readonly SocketExample[] = [
  snippet('README.md', 'price'),
  snippet('docs/index.md', 'price'),
  snippet('packages/react/README.md', 'price', MOUNT_PRICE),
  snippet('docs/guide/websocket.md', "chat('ada')"),
  {
    ...app('websocket', 'chat'),
    createBackend: webSocket,
    rejection: { code: 4401, reason: 'Unauthorized' },
  },
  { ...app('socket', 'chat'), createBackend: socketIo, rejection: { message: 'Unauthorized' } },
  { ...app('graphql', 'graphql'), createBackend: graphql, rejection: { code: 4403 } },
  {
    ...app('event-source', 'feed'),
    createBackend: eventSource,
    shown: 100,
    rejection: { message: 'Unauthorized' },
  },
];

function app(folder: string, handle: string) {
  const page = readFileSync(new URL(`../${folder}/index.html`, import.meta.url), 'utf8');
  return {
    name: `examples/${folder}`,
    html: page.replace(/<script.*<\/script>|<link.*>/g, ''),
    script: `
      import '../${folder}/${/main\.tsx?/.exec(page)}';
      import { ${handle} } from '../${folder}/${handle}.ts';
      globalThis.resource = ${handle};`,
    shown: Number.POSITIVE_INFINITY,
  };
}

function snippet(file: string, handle: string, mount = ''): SocketExample {
  const code = readSnippet(file, 'new WebSocket(').replace(
    /(['`])wss:\/\/example\.com/,
    'url + $1',
  );
  return {
    name: file,
    html: SNIPPET_PAGE,
    script: `${SNIPPET_SCOPE}\n${code}${mount}\n(globalThis.resource = ${handle}).subscribe(showStatus);`,
    createBackend: createTicker,
    shown: 1,
  };
}

/** Sends the latest message to each new connection, and then every new one. */
function createTicker(room: ChatRoom) {
  const attach = (server: Server) =>
    new WebSocketServer({ server }).on('connection', (socket, { headers }) => {
      if (!room.accepts(headers)) return socket.close(4401, 'Unauthorized');
      const after = room.read({ topic: 'general', after: 0 }).length - 1;
      const unsubscribe = room.subscribe({ topic: 'general', after }, ({ text }) =>
        socket.send(text),
      );
      socket.on('close', unsubscribe);
    });
  return { attach, handle: room.logIn };
}
