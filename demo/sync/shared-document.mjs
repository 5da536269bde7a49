import { docs, getYDoc, setupWSConnection } from '@y/websocket-server/utils';
import { encodeStateAsUpdate } from 'yjs';

/** Bounds memory use while allowing years of typing. */
export const MAX_DOCUMENT_BYTES = 4 * 1024 * 1024;

/** y-websocket treats this close code as final and does not reconnect immediately. */
const TOO_LARGE = 4413;

/** An in-memory document with its sockets. */
export class SharedDocument {
  #name;
  /** @type {Set<import('ws').WebSocket>} */
  #sockets = new Set();
  #bytes = 0;

  /** @param {string} name */
  constructor(name) {
    this.#name = name;
    getYDoc(name).on('update', (/** @type {Uint8Array} */ update) => this.#grow(update.length));
  }

  /**
   * @param {import('ws').WebSocket} socket
   * @param {import('node:http').IncomingMessage} request
   */
  take(socket, request) {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    if (this.#bytes > MAX_DOCUMENT_BYTES) return socket.close(TOO_LARGE, 'document too large');
    setupWSConnection(/** @type {any} */ (socket), request, { docName: this.#name });
  }

  get isIdle() {
    return this.#sockets.size === 0;
  }

  /** The number of open or closing sockets. */
  get sockets() {
    return this.#sockets.size;
  }

  get characters() {
    return getYDoc(this.#name).getText('text').length;
  }

  /** Closes every connection and discards the document. */
  close() {
    for (const socket of this.#sockets) socket.terminate();
    docs.get(this.#name)?.destroy();
    docs.delete(this.#name);
  }

  /** @param {number} bytes */
  #grow(bytes) {
    this.#bytes += bytes;
    if (this.#bytes <= MAX_DOCUMENT_BYTES) return;
    // Measure the actual size, which excludes deleted content.
    this.#bytes = encodeStateAsUpdate(getYDoc(this.#name)).length;
    if (this.#bytes <= MAX_DOCUMENT_BYTES) return;
    for (const socket of this.#sockets) socket.close(TOO_LARGE, 'document too large');
  }
}
