// The first page's server: an ordinary feed of numbered orders that knows nothing about Doyen.
//
//   WebSocket /feed/socket?after=ID   replays the orders after ID, then sends each new one
//   GET       /feed/snapshot          returns the latest orders and their cursor
//   GET       /feed/status?browser=B  lists that browser's open sockets
//   POST      /feed/restart           goes down for a while, which expires every cursor
import { WebSocket, WebSocketServer } from 'ws';
import { isOfThisSite, refuse } from './upgrade.mjs';

const INTERVAL_MS = 500;
const RESTART_MS = 2_000;
/** One hour's worth. A client that was away for longer needs a new snapshot. */
const MAX_REPLAY = 3_600_000 / INTERVAL_MS;
/** The close code for a cursor that cannot be replayed from, modeled on HTTP's 410 Gone. */
const EXPIRED = 4410;
const SNAPSHOT_LENGTH = 12;
const MAX_SOCKETS = 256;
/** Several full replays. */
const MAX_BUFFERED_BYTES = 1024 * 1024;
const ITEMS = ['Espresso', 'Bagel', 'Green tea', 'Muffin', 'Latte', 'Croissant', 'Lemonade'];

export class FeedServer {
  /**
   * An order follows from its ID, and the first ID from the clock, so the orders need no storage,
   * and a new process never reuses an ID.
   */
  #lastId = Math.floor(Date.now() / INTERVAL_MS);
  /** Like a server whose replay log is in memory, it replays nothing from before it started. */
  #idAtStart = this.#lastId;
  #ticker = setInterval(() => this.#addOrder(), INTERVAL_MS);
  /** @type {NodeJS.Timeout | undefined} Set while the server is restarting. */
  #restartTimer;
  /** @type {Map<WebSocket, URLSearchParams>} */
  #clients = new Map();
  #server = new WebSocketServer({ noServer: true, maxPayload: 128 });

  /** @param {import('node:http').Server} server */
  attach(server) {
    server.on('upgrade', (request, socket, head) => {
      const { route, query } = parse(request);
      if (route === undefined) return;
      // An unhandled socket error would crash the process.
      socket.on('error', () => socket.destroy());
      if (route !== 'socket' || !isOfThisSite(request)) return refuse(socket, '403 Forbidden');
      if (this.#restartTimer || this.#clients.size >= MAX_SOCKETS)
        return refuse(socket, '503 Service Unavailable');
      this.#server.handleUpgrade(request, socket, head, (client) => this.#serve(client, query));
    });
  }

  /**
   * @param {import('node:http').IncomingMessage} request
   * @param {import('node:http').ServerResponse} response
   * @returns {boolean} whether the request was handled
   */
  handle(request, response) {
    const { route, query } = parse(request);
    if (route === undefined) return false;
    const [status, body = null] = this.#respond(request, route, query);
    response.writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store' });
    response.end(JSON.stringify(body));
    return true;
  }

  /**
   * Returns the member that opened each socket.
   * @param {string | null} [browser] all browsers by default
   */
  sockets(browser) {
    return [...this.#clients]
      .filter(([client]) => client.readyState === WebSocket.OPEN)
      .filter(([, query]) => browser === undefined || query.get('browser') === browser)
      .map(([, query]) => query.get('member'));
  }

  close() {
    clearInterval(this.#ticker);
    clearTimeout(this.#restartTimer);
    this.#dropClients();
  }

  /**
   * @param {import('node:http').IncomingMessage} request
   * @param {string} route
   * @param {URLSearchParams} query
   * @returns {[status: number, body?: unknown]}
   */
  #respond(request, route, query) {
    const isRestarting = this.#restartTimer !== undefined;
    switch (`${request.method} ${route}`) {
      case 'GET status':
        return [200, { isRestarting, sockets: this.sockets(query.get('browser')) }];
      case 'GET snapshot':
        return isRestarting ? [503] : [200, this.#snapshot()];
      case 'POST restart':
        if (!isOfThisSite(request)) return [403];
        this.#restart();
        return [200];
      default:
        return [404];
    }
  }

  /**
   * @param {WebSocket} client
   * @param {URLSearchParams} query
   */
  #serve(client, query) {
    // The socket closes itself. A malformed frame must not crash the process.
    client.on('error', () => undefined);
    client.on('close', () => this.#clients.delete(client));
    this.#clients.set(client, query);

    // A client without a cursor starts with the next order.
    const after = Number(query.get('after') || this.#lastId);
    if (!this.#canReplay(after)) {
      client.close(EXPIRED);
      return;
    }

    for (let id = after + 1; id <= this.#lastId; id++) client.send(JSON.stringify(orderOf(id)));
  }

  /** @param {number} after */
  #canReplay(after) {
    const oldest = Math.max(this.#idAtStart, this.#lastId - MAX_REPLAY);
    return Number.isInteger(after) && after >= oldest && after <= this.#lastId;
  }

  #snapshot() {
    const cursor = this.#lastId;
    const orders = Array.from({ length: SNAPSHOT_LENGTH }, (_, age) => orderOf(cursor - age));
    return { orders, cursor };
  }

  /** Also runs during a restart, so that clients have something to catch up on. */
  #addOrder() {
    const message = JSON.stringify(orderOf(++this.#lastId));
    for (const client of this.#clients.keys()) {
      if (client.bufferedAmount > MAX_BUFFERED_BYTES) client.terminate();
      else client.send(message);
    }
  }

  #restart() {
    this.#restartTimer ??= setTimeout(() => {
      this.#restartTimer = undefined;
      this.#idAtStart = this.#lastId;
    }, RESTART_MS);
    this.#dropClients();
  }

  #dropClients() {
    for (const client of this.#clients.keys()) client.terminate();
  }
}

/** @param {number} id */
function orderOf(id) {
  return { id, item: ITEMS[id % ITEMS.length] };
}

/** @param {import('node:http').IncomingMessage} request */
function parse({ url = '' }) {
  const [, route, search] = /^\/feed\/([^?]*)(.*)/.exec(url) ?? [];
  return { route, query: new URLSearchParams(search) };
}
