import { once } from 'node:events';
import {
  createServer,
  type OutgoingHttpHeaders,
  type RequestListener,
  type Server,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build } from 'esbuild';
import {
  createSignalingServer,
  type SignalingServer,
} from '../packages/signaling/src/node/server.ts';
import type { Network } from './network/network.mjs';

export interface AppOptions {
  /** Overrides esbuild options. Each entry point `name.ts` is served as `/name.js`. */
  readonly esbuild?: BuildOptions;
  /** Returns the page for a path. The default page only loads the entry point. */
  readonly html?: (path: string) => string;
  /** Extra response headers, by path. */
  readonly headers?: Readonly<Record<string, OutgoingHttpHeaders>>;
  /** Receives the JSON body of each POST request. */
  readonly onPost?: (body: unknown) => void;
}

/** An HTTP server on a free port, with optional signaling at the same origin. */
export class Site {
  readonly #server: Server;
  #signaling: SignalingServer | undefined;

  private constructor(server: Server) {
    this.#server = server;
  }

  /** Listens on loopback, or inside `network` if one is given. */
  static async listen(listener?: RequestListener, network?: Network): Promise<Site> {
    const server = createServer(listener);
    // Otherwise a page that resumes after hanging would post over a closed connection.
    server.keepAliveTimeout = 0;
    if (network) await network.listen(server);
    else await once(server.listen(0, '127.0.0.1'), 'listening');
    return new Site(server);
  }

  get origin(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}`;
  }

  /** The signaling URL. Call {@link startSignaling} before connecting to it. */
  get signaling(): string {
    return `${this.origin.replace('http', 'ws')}/v1`;
  }

  /** The same site under a host name that is not a secure context. Needs `INSECURE_HOST`. */
  get insecureOrigin(): string {
    return `http://insecure.test:${new URL(this.origin).port}`;
  }

  startSignaling(options?: Parameters<typeof createSignalingServer>[0]): void {
    const isRestart = this.#signaling !== undefined;
    // Without a list, a page that is not on loopback would fail with `ice-servers-failed`.
    this.#signaling = createSignalingServer({ iceServers: [], ...options });
    if (isRestart) this.#signaling.attach(this.#server);
    else this.#signaling.attachAtNewAddress(this.#server);
  }

  async stopSignaling(): Promise<void> {
    await this.#signaling?.close({ spreadMs: 0 });
  }

  async close(): Promise<void> {
    await this.stopSignaling();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** Bundles `entry` for browsers and serves it on loopback. */
export async function openSite(entry: URL, options?: AppOptions): Promise<Site> {
  return Site.listen(await bundleApp(entry, options));
}

/**
 * Bundles `entry` and returns a request listener that serves it.
 * Nothing is external, so importing a Node module fails the build.
 */
export async function bundleApp(entry: URL, options: AppOptions = {}): Promise<RequestListener> {
  const { outputFiles = [] } = await build({
    entryPoints: [fileURLToPath(entry)],
    bundle: true,
    write: false,
    outdir: 'out',
    format: 'esm',
    conditions: ['doyen-source'],
    ...options.esbuild,
  });
  const scripts = new Map(outputFiles.map(({ path, text }) => [`/${basename(path)}`, text]));
  const main = `/${basename(entry.pathname, '.ts')}.js`;
  const page = `<!doctype html><title>Tests</title><script type="module" src="${main}"></script>`;

  return async (request, response) => {
    const { method, url = '/' } = request;
    if (method === 'POST') {
      // A page may be closed in the middle of a request. If it is still open, it must not take a
      // body that was lost for one that was recorded.
      const body = await json(request).catch(() => undefined);
      if (body === undefined) return void response.writeHead(400).end();
      options.onPost?.(body);
    }

    // See in-page/block.ts.
    if (url.startsWith('/delay/')) await sleep(Number(basename(url)));

    response.writeHead(200, {
      'content-type': scripts.has(url) ? 'text/javascript' : 'text/html',
      // Sandboxed frames have an opaque origin.
      'access-control-allow-origin': '*',
      ...options.headers?.[url],
    });
    response.end(scripts.get(url) ?? options.html?.(url) ?? page);
  };
}
