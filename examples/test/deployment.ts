import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createListener, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ChatRoom } from '../common/chat-room.ts';

export interface App {
  readonly html: string;
  /** The page's script. Its imports start at `examples/graphql`. */
  readonly script: string;
  readonly createBackend: (room: ChatRoom) => {
    handle: RequestListener;
    attach?: (server: Server) => unknown;
  };
}

/** Returns the page of the example in `folder`. start.test.ts covers Vite's dev server. */
export function pageOf(folder: string): Pick<App, 'html' | 'script'> {
  const page = readFileSync(new URL(`../${folder}/index.html`, import.meta.url), 'utf8');
  return {
    html: page.replace(/<script.*<\/script>|<link.*>/g, ''),
    script: `import '../${folder}/${/main\.tsx?/.exec(page)}';`,
  };
}

/** Each script's bundle, because most files deploy the same script in every test. */
const bundles = new Map<string, Promise<string>>();

/** An example's page and server, on a port that stays reserved while the server is down. */
export class Deployment {
  /** Survives restarts, as a database would. */
  readonly room = new ChatRoom();
  readonly posted: string[] = [];
  readonly #example: App;
  readonly #script: string;
  readonly #listener = createListener((socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  /** The sockets that carry a WebSocket or an event stream. */
  readonly #feeds = new Set<Duplex>();
  #server: Server | undefined;
  /** How many connections arrived while the server was down. */
  refused = 0;
  /** How many times the tabs of a feed have asked for a snapshot. */
  snapshots = 0;

  static async open(example: App): Promise<Deployment> {
    const bundled = bundles.get(example.script) ?? bundle(example.script);
    bundles.set(example.script, bundled);

    const deployment = new Deployment(example, await bundled);
    deployment.start();
    await once(deployment.#listener.listen(0, '127.0.0.1'), 'listening');
    return deployment;
  }

  private constructor(example: App, script: string) {
    this.#example = example;
    this.#script = script;
  }

  /** Starts a new server, which knows nothing of earlier connections. */
  start(): void {
    const { handle, attach } = this.#example.createBackend(this.room);
    const page = `<meta charset="utf-8"><link rel="icon" href="data:,">${this.#example.html}
      <script type="module" src="/main.js"></script>`;
    this.#server = createServer((request, response) => {
      const { url = '', headers, socket } = request;
      if (headers.accept === 'text/event-stream') this.#feeds.add(socket);
      if (url.includes('snapshot')) this.snapshots += 1;
      if (url.startsWith('/api/')) {
        request.url = url.slice('/api'.length);
        return handle(request, response);
      }
      const isScript = url === '/main.js';
      response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
      response.end(isScript ? this.#script : page);
    });
    this.#server.on('upgrade', (_request, socket) => this.#feeds.add(socket));
    attach?.(this.#server);
  }

  async stop(): Promise<void> {
    this.#server = undefined;
    await this.dropConnections();
  }

  async dropConnections(): Promise<void> {
    // graphql-ws sends asynchronously, and logs an error if its socket was destroyed meanwhile.
    await setImmediate();
    await Promise.all([...this.#sockets].map((socket) => once(socket.destroy(), 'close')));
  }

  /** Discards whatever the open feeds carry from now on, as a change of network does. */
  silenceConnections(): void {
    for (const socket of this.#feeds) {
      socket.push = () => true;
      socket._write = (_chunk, _encoding, done) => done();
      socket._writev = (_chunks, done) => done();
    }
    this.#feeds.clear();
  }

  /** Posts the next `count` numbers. */
  post(count = 1): void {
    for (let index = 0; index < count; index += 1) {
      const text = String(this.posted.length + 1);
      this.posted.push(text);
      this.room.post(text, { topic: 'general', text });
    }
  }

  async close(): Promise<void> {
    await this.stop();
    await new Promise((resolve) => this.#listener.close(resolve));
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#listener.address() as AddressInfo).port}/`;
  }

  get connections(): number {
    return this.#feeds.size;
  }

  #accept(socket: Socket): void {
    if (!this.#server) {
      this.refused += 1;
      socket.destroy();
      return;
    }
    this.#sockets.add(socket);
    socket.on('close', () => {
      this.#sockets.delete(socket);
      this.#feeds.delete(socket);
    });
    this.#server.emit('connection', socket);
  }
}

async function bundle(contents: string): Promise<string> {
  const resolveDir = fileURLToPath(new URL('../graphql', import.meta.url));
  const { outputFiles } = await build({
    stdin: { contents, loader: 'tsx', resolveDir },
    bundle: true,
    write: false,
    format: 'esm',
    jsx: 'automatic',
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}
