import { gate } from '@doyen/yjs/server';
import { docs, getYDoc, setupWSConnection } from '@y/websocket-server/utils';
import { encodeStateAsUpdate } from 'yjs';

/** Bounds memory use while allowing years of typing. */
export const MAX_DOCUMENT_BYTES = 4 * 1024 * 1024;

/** y-websocket treats this close code as final and does not reconnect immediately. */
const TOO_LARGE = 4413;

/**
 * @typedef {object} SocketCounts
 * @property {number} sockets - Open or closing sockets.
 * @property {number} leaders - Leaders admitted by the gate.
 * @property {number} guests - Guests admitted by the gate.
 * @property {number} fenced - Total sockets rejected or closed in favor of a newer leader.
 */

/** An in-memory document with its gate and sockets. */
export class SharedDocument {
  #name;
  // A separate gate gives each document its own counts.
  #guard = gate();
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
    if (!this.#guard.admit(socket, request)) return;
    setupWSConnection(/** @type {any} */ (socket), request, { docName: this.#name });
  }

  get isIdle() {
    return this.#sockets.size === 0;
  }

  /** @returns {SocketCounts} */
  get counts() {
    const { leaders, guests, fenced } = this.#guard.counts;
    return { sockets: this.#sockets.size, leaders, guests, fenced };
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
