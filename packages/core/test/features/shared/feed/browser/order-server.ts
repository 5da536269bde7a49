import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';

/** The close code for a cursor that is older than the log. */
const EXPIRED = 4410;
const ORDER_INTERVAL_MS = 20;

/** A sync server with a replay log, a snapshot endpoint and a steady flow of new orders. */
export class OrderServer {
  /** How many connections arrived while the server was down. */
  refused = 0;
  readonly #log: { id: number; seq: number }[] = [];
  readonly #http = createServer();
  readonly #feeds = new WebSocketServer({ server: this.#http });
  readonly #sockets = new Set<Socket>();
  readonly #traffic = setInterval(() => this.#addOrder(), ORDER_INTERVAL_MS);
  #oldestCursor = 0;
  #isDown = false;

  /** `app` answers every request that is not for a snapshot. */
  static async listen(app: RequestListener): Promise<OrderServer> {
    const server = new OrderServer(app);
    await once(server.#http.listen(0, '127.0.0.1'), 'listening');
    return server;
  }

  private constructor(app: RequestListener) {
    this.#http.on('connection', (socket) => this.#accept(socket));
    this.#feeds.on('connection', (feed, request) => this.#replay(feed, request));
    this.#http.on('request', (request, response) => {
      if (request.url !== '/api/orders?user=ada') {
        app(request, response);
        return;
      }

      // Every snapshot is out of date by the time it arrives.
      const snapshot = JSON.stringify({ list: this.#log, cursor: this.lastId });
      this.#addOrder();
      response.writeHead(200, { 'content-type': 'application/json' }).end(snapshot);
    });
  }

  /** Drops and refuses all connections. The log keeps growing, as a database would. */
  stop(): void {
    this.#isDown = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  start(): void {
    this.#isDown = false;
  }

  /** Refuses to replay from any cursor that has been issued so far. */
  expireCursors(): void {
    this.#addOrder();
    this.#oldestCursor = this.lastId;
  }

  async close(): Promise<void> {
    clearInterval(this.#traffic);
    this.stop();
    await once(this.#http.close(), 'close');
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  /** Orders are numbered from 1. */
  get lastId(): number {
    return this.#log.length;
  }

  get connections(): number {
    return this.#feeds.clients.size;
  }

  #accept(socket: Socket): void {
    if (this.#isDown) {
      this.refused += 1;
      socket.destroy();
      return;
    }

    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
  }

  #replay(feed: WebSocket, { url = '' }: IncomingMessage): void {
    const after = Number(new URL(url, this.origin).searchParams.get('after') || this.lastId);
    if (after < this.#oldestCursor) {
      feed.close(EXPIRED);
      return;
    }

    for (const order of this.#log.slice(after)) feed.send(JSON.stringify(order));
  }

  #addOrder(): void {
    const order = { id: this.lastId + 1, seq: this.lastId + 1 };
    this.#log.push(order);
    for (const feed of this.#feeds.clients) feed.send(JSON.stringify(order));
  }
}
