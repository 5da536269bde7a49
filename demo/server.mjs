// Serves the whole demo on one port: the pages, the first page's feed (/feed/), signaling (/v1 and
// /healthz), the editor's y-websocket server (/sync/), the documentation (/docs/), and this
// machine's LAN URLs (/network).
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { createSignalingServer } from '@doyen/signaling/node';
import { createServer, preview } from 'vite';
import { FEED_LIMITS, FeedServer } from './backend/feed-server.mjs';
import { NodeAdapter } from './backend/node-adapter.mjs';
import { SYNC_LIMITS, SyncServer } from './backend/sync-server.mjs';
import { DocsOnDemand } from './docs-on-demand.mjs';

const root = path.dirname(fileURLToPath(import.meta.url));

/** Raised because the demo's tabs usually share one IP address. */
const LIMITS = { joinsPerIpPerMin: 1_000, maxSocketsPerIp: 256 };

/**
 * @typedef {object} DemoServer
 * @property {number} port
 * @property {readonly string[]} local URLs for this machine
 * @property {readonly string[]} network URLs for other machines
 * @property {() => void} startSignaling
 * @property {() => Promise<void>} stopSignaling keeps serving the pages
 * @property {() => number} countMembers across all signaling rooms
 * @property {FeedServer} feed
 * @property {SyncServer} sync
 * @property {() => Promise<void>} close ends every connection
 */

/**
 * Serves the built pages, or their sources with `dev`. Uses the first free port starting at `port`;
 * 0 picks any port.
 *
 * @param {{ port?: number, dev?: boolean }} [options]
 * @returns {Promise<DemoServer>}
 */
export async function startDemo({ port = 5173, dev = false } = {}) {
  // The demo's members share a network, so they need no STUN server.
  const signaling = new SwitchableSignaling({ limits: LIMITS, iceServers: [] });
  const site = dev ? await developmentSite(port) : await builtSite(port);
  if (!site.httpServer) throw new Error('Cannot start the demo: Vite created no HTTP server.');
  const feed = new FeedServer();
  const sync = new SyncServer();
  const docs = new DocsOnDemand();
  const server = /** @type {import('node:http').Server} */ (site.httpServer);
  const parts = [new NodeAdapter(feed, FEED_LIMITS), signaling, new NodeAdapter(sync, SYNC_LIMITS)];
  for (const part of parts) part.attach(server);
  /** @type {import('vite').Connect.NextHandleFunction} */
  const handle = (request, response, next) => {
    // Lets a page on localhost build a link for other devices.
    if (request.url === '/network') response.end(JSON.stringify(site.resolvedUrls?.network ?? []));
    else if (![...parts, docs].some((part) => part.handle(request, response))) next();
  };
  // Run before Vite's middleware, which would respond with a page.
  site.middlewares.stack.unshift({ route: '', handle });
  const address = site.httpServer.address();
  return {
    port: typeof address === 'object' && address ? address.port : 0,
    local: site.resolvedUrls?.local ?? [],
    network: site.resolvedUrls?.network ?? [],
    startSignaling: () => signaling.start(),
    stopSignaling: () => signaling.stop(),
    countMembers: () => signaling.countMembers(),
    feed,
    sync,
    close: async () => {
      feed.stop();
      sync.stop();
      await docs.close();
      await signaling.stop();
      await site.close();
    },
  };
}

/** @param {number} port */
async function builtSite(port) {
  const site = await preview({
    root,
    logLevel: 'warn',
    appType: 'mpa',
    // Other devices may use any host name for this machine, and all served files are public.
    preview: { host: true, port, allowedHosts: true },
  });
  // An upgrade request that no server handles would otherwise stay open.
  site.httpServer.on('upgrade', ({ url = '' }, socket) => {
    if (!/^\/(feed|v1|sync)\//.test(url)) socket.destroy();
  });
  return site;
}

/** @param {number} port */
async function developmentSite(port) {
  const site = await createServer({
    root,
    logLevel: 'warn',
    appType: 'mpa',
    server: { host: true, port },
  });
  return site.listen();
}

/** A signaling server that can be restarted while the HTTP server keeps running. */
class SwitchableSignaling {
  /** @type {import('node:http').Server | null} */
  #server = null;
  #options;
  #signaling;

  /** @param {import('@doyen/signaling/node').SignalingServerOptions} options */
  constructor(options) {
    this.#options = options;
    this.#signaling = createSignalingServer(options);
  }

  /** @param {import('node:http').Server} server */
  attach(server) {
    this.#server = server;
    this.#signaling.attach(server);
  }

  /**
   * @param {import('node:http').IncomingMessage} request
   * @param {import('node:http').ServerResponse} response
   */
  handle(request, response) {
    return this.#signaling.handle(request, response);
  }

  start() {
    this.#signaling = createSignalingServer(this.#options);
    if (this.#server) this.#signaling.attach(this.#server);
  }

  /** Clients may all reconnect immediately: the demo has too few to overload the server. */
  stop() {
    return this.#signaling.close({ spreadMs: 0 });
  }

  countMembers() {
    return this.#signaling.metrics().members;
  }
}
