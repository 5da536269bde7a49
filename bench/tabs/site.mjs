import { createReadStream } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { docs, setupWSConnection } from '@y/websocket-server/utils';
import { build } from 'esbuild';
import { WebSocketServer } from 'ws';
import { root } from '../../test-support/programs/workspace.mjs';

const PAGES = [
  'election',
  'job',
  'document',
  'hocuspocus',
  'notes-plain',
  'notes-shared',
  'calls',
  'broker',
  'shared',
  'resource',
  'events',
  'feed',
  'idle',
  'idle-room',
  'quiet',
  'board',
  'streams',
  'growth',
  'pglite',
];
const SCRIPTS = [...PAGES, 'shared-worker', 'resource-worker', 'pglite-worker'];
/** PGlite fetches these files from beside its script. */
const PGLITE_FILES = ['pglite.wasm', 'pglite.data', 'initdb.wasm'];

/** Serves the pages and a y-websocket server on one port. */
export async function openSite() {
  const scripts = await buildScripts();
  const http = createServer(({ url }, response) => {
    const [page] = url.slice(1).split('?');
    if (PGLITE_FILES.includes(page)) return sendPgliteFile(page, response);
    if (page === 'mail') return response.writeHead(site.isMailUp ? 200 : 503).end();
    const script = scripts.get(page);
    response.setHeader('content-type', script ? 'text/javascript' : 'text/html');
    if (page === 'calls' || page === 'broker.js') {
      // Cross-origin isolation improves the resolution of performance.now() from 100 µs to 5 µs.
      response.setHeader('cross-origin-opener-policy', 'same-origin');
      response.setHeader('cross-origin-embedder-policy', 'require-corp');
    }
    const tag = PAGES.includes(page) ? `<script type="module" src="/${page}.js"></script>` : '';
    response.end(script ?? `<!doctype html><title>${page}</title>${tag}`);
  });
  const sockets = new WebSocketServer({ server: http });
  sockets.on('connection', (socket, request) => setupWSConnection(socket, request));
  await new Promise((resolve) => http.listen(0, '127.0.0.1', resolve));
  const site = new Site({ http, sockets });
  return site;
}

class Site {
  /** Whether `/mail` answers 200 or 503. */
  isMailUp = true;
  #http;
  #sockets;
  #streams = [];

  constructor({ http, sockets }) {
    this.#http = http;
    this.#sockets = sockets;
    sockets.on('connection', (_socket, request) => this.#streams.push(request.socket));
  }

  /** Returns a page's URL. Unknown names serve an empty page. */
  url(page, params = {}) {
    const { port } = this.#http.address();
    return `http://localhost:${port}/${page}?${new URLSearchParams(params)}`;
  }

  /** The number of sockets, including closing ones. */
  get open() {
    return this.#sockets.clients.size;
  }

  /** The bytes that all WebSockets have carried so far, in both directions. */
  get socketBytes() {
    return this.#streams.reduce((sum, stream) => sum + stream.bytesRead + stream.bytesWritten, 0);
  }

  async close() {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#http.closeAllConnections();
    await new Promise((resolve) => this.#http.close(resolve));
    // Their timers would keep the process alive.
    for (const doc of docs.values()) doc.destroy();
    docs.clear();
  }
}

/** Lets the browser cache the file, as a production server would. */
function sendPgliteFile(name, response) {
  response.setHeader('cache-control', 'max-age=3600');
  if (name.endsWith('.wasm')) response.setHeader('content-type', 'application/wasm');
  const file = path.join(root, 'bench/node_modules/@electric-sql/pglite/dist', name);
  createReadStream(file).pipe(response);
}

/** Bundles the built packages as an application would. */
async function buildScripts() {
  const { outputFiles } = await build({
    entryPoints: SCRIPTS.map((name) => path.join(root, `bench/tabs/page/${name}.mjs`)),
    bundle: true,
    minify: true,
    write: false,
    outdir: '/',
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    // PGlite imports this only when it runs in Node.
    external: ['node:module'],
  });
  return new Map(outputFiles.map(({ path: file, contents }) => [path.basename(file), contents]));
}
