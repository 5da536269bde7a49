import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { docs, setupWSConnection } from '@y/websocket-server/utils';
import { WebSocketServer } from 'ws';

/** The y-websocket server, on a free port. */
export class RealServer {
  readonly #http: Server;
  readonly #sockets: WebSocketServer;

  constructor(http: Server) {
    this.#http = http;
    this.#sockets = new WebSocketServer({ server: http });
    this.#sockets.on('connection', (socket, request) =>
      setupWSConnection(socket as never, request as never),
    );
  }

  get port(): number {
    return (this.#http.address() as AddressInfo).port;
  }

  get url(): string {
    return `ws://127.0.0.1:${this.port}`;
  }

  /** The number of connections, including those that are closing. */
  get open(): number {
    return this.#sockets.clients.size;
  }

  text(room = 'room'): string {
    return docs.get(room)?.getText('text').toString() ?? '';
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#http.closeAllConnections();
    await new Promise((resolve) => this.#http.close(resolve));
    for (const doc of docs.values()) doc.destroy();
    docs.clear();
  }
}

export async function serve(pages?: RequestListener): Promise<RealServer> {
  const http = createServer(pages);
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
  return new RealServer(http);
}

/** Polls until the condition holds. */
export async function until(isMet: () => boolean, withinMs = 10_000): Promise<void> {
  const end = performance.now() + withinMs;
  while (!isMet()) {
    if (performance.now() > end) throw new Error(`not within ${withinMs} ms: ${isMet}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
