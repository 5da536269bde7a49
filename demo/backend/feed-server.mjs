// The first page's server: an ordinary feed of numbered orders that knows nothing about Doyen.
//
//   WebSocket /feed/socket?after=ID   replays the orders after ID, then sends each new one
//   GET       /feed/snapshot          returns the latest orders and their cursor
//   GET       /feed/status?browser=B  lists that browser's open sockets
//   POST      /feed/restart           goes down for a while, which expires every cursor

/** @import { Backend, Reply, ServerSocket, SocketListener } from './backend.d.ts' */

/** Clients send nothing, and the buffer holds several full replays. */
export const FEED_LIMITS = { maxMessageBytes: 128, maxBufferedBytes: 1024 * 1024 };

const INTERVAL_MS = 500;
const RESTART_MS = 2_000;
/** One hour's worth. A client that was away for longer needs a new snapshot. */
const MAX_REPLAY = 3_600_000 / INTERVAL_MS;
/** The close code for a cursor that cannot be replayed from, modeled on HTTP's 410 Gone. */
const EXPIRED = 4410;
const SNAPSHOT_LENGTH = 12;
const ITEMS = ['Espresso', 'Bagel', 'Green tea', 'Muffin', 'Latte', 'Croissant', 'Lemonade'];

/** @implements {Backend} */
export class FeedServer {
  path = '/feed/';
  /**
   * An order follows from its ID, and the first ID from the clock, so the orders need no storage,
   * and a new process never reuses an ID.
   */
  #lastId = Math.floor(Date.now() / INTERVAL_MS);
  /** Like a server whose replay log is in memory, it replays nothing from before it started. */
  #idAtStart = this.#lastId;
  #ticker = setInterval(() => this.#addOrder(), INTERVAL_MS);
  /** @type {ReturnType<typeof setTimeout> | undefined} Set while the server is restarting. */
  #restartTimer;
  /** @type {Map<ServerSocket, URLSearchParams>} */
  #clients = new Map();

  /**
   * @param {string} method
   * @param {URL} url
   * @returns {Reply}
   */
  respond(method, { pathname, searchParams }) {
    const isRestarting = this.#restartTimer !== undefined;
    switch (`${method} ${pathname}`) {
      case 'GET /feed/status':
        return [200, { isRestarting, sockets: this.sockets(searchParams.get('browser')) }];
      case 'GET /feed/snapshot':
        return isRestarting ? [503] : [200, this.#snapshot()];
      case 'POST /feed/restart':
        this.#restart();
        return [200];
      default:
        return [404];
    }
  }

  /** @param {URL} url */
  refusalOf({ pathname }) {
    if (pathname !== '/feed/socket') return 404;
    return this.#restartTimer === undefined ? undefined : 503;
  }

  /**
   * @param {ServerSocket} client
   * @param {URL} url
   * @returns {SocketListener}
   */
  open(client, { searchParams }) {
    // A client without a cursor starts with the next order.
    const after = Number(searchParams.get('after') || this.#lastId);
    if (!this.#canReplay(after)) {
      client.close(EXPIRED);
      return {};
    }

    for (let id = after + 1; id <= this.#lastId; id++) client.send(JSON.stringify(orderOf(id)));
    this.#clients.set(client, searchParams);
    return { onClose: () => this.#clients.delete(client) };
  }

  /**
   * Returns the member that opened each socket.
   * @param {string | null} [browser] all browsers by default
   */
  sockets(browser) {
    return [...this.#clients.values()]
      .filter((query) => browser === undefined || query.get('browser') === browser)
      .map((query) => query.get('member'));
  }

  /** Stops abruptly, as if the process had died. */
  stop() {
    clearInterval(this.#ticker);
    clearTimeout(this.#restartTimer);
    this.#dropClients();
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
    for (const client of this.#clients.keys()) client.send(message);
  }

  #restart() {
    this.#restartTimer ??= setTimeout(() => {
      this.#restartTimer = undefined;
      this.#idAtStart = this.#lastId;
    }, RESTART_MS);
    this.#dropClients();
  }

  #dropClients() {
    for (const client of this.#clients.keys()) client.drop();
    this.#clients.clear();
  }
}

/** @param {number} id */
function orderOf(id) {
  return { id, seq: id, item: ITEMS[id % ITEMS.length] };
}
