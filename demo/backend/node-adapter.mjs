import { STATUS_CODES } from 'node:http';
import { WebSocketServer } from 'ws';

/** @import { IncomingMessage, Server, ServerResponse } from 'node:http' */
/** @import { Duplex } from 'node:stream' */
/** @import { WebSocket } from 'ws' */
/** @import { Backend } from './backend.d.ts' */

const MAX_SOCKETS = 256;
/** A device that loses its network cannot close its socket, which would be counted forever. */
const PING_INTERVAL_MS = 30_000;
const JSON_HEADERS = { 'content-type': 'application/json', 'cache-control': 'no-store' };

/** Serves a backend from Node's HTTP server, and protects it from clients that misbehave. */
export class NodeAdapter {
  #backend;
  #maxBufferedBytes;
  #webSockets;

  /**
   * @param {Backend} backend
   * @param {{ maxMessageBytes: number, maxBufferedBytes: number }} limits For each socket.
   */
  constructor(backend, { maxMessageBytes, maxBufferedBytes }) {
    this.#backend = backend;
    this.#maxBufferedBytes = maxBufferedBytes;
    this.#webSockets = new WebSocketServer({ noServer: true, maxPayload: maxMessageBytes });
  }

  /** @param {Server} server */
  attach(server) {
    server.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head));
  }

  /**
   * @param {IncomingMessage} request
   * @param {ServerResponse} response
   * @returns {boolean} whether the request was handled
   */
  handle(request, response) {
    const url = this.#urlOf(request);
    if (!url) return false;

    const { method = 'GET' } = request;
    const isAllowed = method === 'GET' || isOfThisSite(request);
    const [status, body = null] = isAllowed ? this.#backend.respond(method, url) : [403];
    response.writeHead(status, JSON_HEADERS).end(JSON.stringify(body));
    return true;
  }

  /**
   * @param {IncomingMessage} request
   * @param {Duplex} socket
   * @param {Buffer} head
   */
  #upgrade(request, socket, head) {
    const url = this.#urlOf(request);
    if (!url) return;
    // An unhandled socket error would crash the process.
    socket.on('error', () => socket.destroy());

    const status = this.#refusalOf(request, url);
    if (status === undefined) {
      this.#webSockets.handleUpgrade(request, socket, head, (client) => this.#serve(client, url));
    } else {
      const statusLine = `HTTP/1.1 ${status} ${STATUS_CODES[status]}`;
      socket.end(`${statusLine}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
    }
  }

  /**
   * @param {IncomingMessage} request
   * @param {URL} url
   */
  #refusalOf(request, url) {
    if (!isOfThisSite(request)) return 403;
    if (this.#webSockets.clients.size >= MAX_SOCKETS) return 503;
    return this.#backend.refusalOf(url);
  }

  /**
   * @param {WebSocket} client
   * @param {URL} url
   */
  #serve(client, url) {
    // The socket closes itself. A malformed frame must not crash the process.
    client.on('error', () => undefined);
    dropWhenSilent(client);

    /** @type {import('./backend.d.ts').ServerSocket} */
    const socket = {
      send: (frame) => {
        if (client.bufferedAmount > this.#maxBufferedBytes) client.terminate();
        else client.send(frame);
      },
      close: (code, reason) => client.close(code, reason),
      drop: () => client.terminate(),
    };

    const listener = this.#backend.open(socket, url);
    client.on('close', (code) => listener.onClose?.(code));
    client.on('message', (/** @type {Buffer} */ data, isBinary) => {
      if (client.readyState === client.OPEN) listener.onMessage?.(isBinary ? data : String(data));
    });
  }

  /**
   * Returns the request's URL if it is meant for this backend.
   * @param {IncomingMessage} request
   */
  #urlOf({ url = '' }) {
    return url.startsWith(this.#backend.path) ? new URL(url, 'http://localhost') : undefined;
  }
}

/** @param {WebSocket} client */
function dropWhenSilent(client) {
  let hasAnswered = true;
  client.on('pong', () => {
    hasAnswered = true;
  });

  const timer = setInterval(() => {
    if (hasAnswered) client.ping();
    else client.terminate();
    hasAnswered = false;
  }, PING_INTERVAL_MS);
  client.on('close', () => clearInterval(timer));
}

/**
 * Checks for a same-origin request. Clients other than browsers send no `Origin` and are allowed.
 * @param {IncomingMessage} request
 */
function isOfThisSite({ headers: { origin, host } }) {
  if (origin === undefined) return true;
  return URL.canParse(origin) && new URL(origin).host === host?.toLowerCase();
}
