// The editor's server: an ordinary y-websocket server that knows nothing about Doyen.
//
//   WebSocket /sync/NAME   syncs the document
//   GET       /sync/NAME   counts its sockets and characters
//   POST      /sync/NAME   restarts, for this document only
import { MAX_DOCUMENT_BYTES, SharedDocument } from './shared-document.mjs';

/** @import { Backend, Reply, ServerSocket } from './backend.d.ts' */

/** One message can hold a whole document. */
export const SYNC_LIMITS = {
  maxMessageBytes: MAX_DOCUMENT_BYTES + 1024,
  maxBufferedBytes: 2 * MAX_DOCUMENT_BYTES,
};

/** Accepts the same names as `nameIn()` in src/address.ts. */
const PATH = /^\/sync\/([\w.-]{1,64})$/;
/** At the limit, the oldest idle document is evicted. */
const MAX_DOCUMENTS = 32;
const RESTART_MS = 2_000;

/**
 * Serves documents from memory. Stopping the server discards them.
 * @implements {Backend}
 */
export class SyncServer {
  path = '/sync/';
  #isStarted = true;
  /** @type {Map<string, SharedDocument>} */
  #documents = new Map();
  /** @type {Map<string, ReturnType<typeof setTimeout>>} The documents whose server is down. */
  #restartTimers = new Map();

  /**
   * @param {string} method
   * @param {URL} url
   * @returns {Reply}
   */
  respond(method, url) {
    const name = nameIn(url);
    if (!name) return [404];
    if (!this.#isStarted) return [503];

    if (method === 'POST') this.#restart(name);

    const isRestarting = this.#restartTimers.has(name);
    const characters = this.#documents.get(name)?.characters ?? 0;
    return [200, { isRestarting, sockets: this.sockets(name), characters }];
  }

  /** @param {URL} url */
  refusalOf(url) {
    const name = nameIn(url);
    if (!name) return 404;
    if (!this.#isStarted || this.#restartTimers.has(name)) return 503;

    const hasRoom = this.#documents.size < MAX_DOCUMENTS || this.#oldestIdle !== undefined;
    return hasRoom || this.#documents.has(name) ? undefined : 503;
  }

  /**
   * @param {ServerSocket} socket
   * @param {URL} url
   */
  open(socket, url) {
    const name = nameIn(url);
    const document = this.#documents.get(name) ?? this.#create(name);
    return document.open(socket);
  }

  /**
   * Returns the number of a document's open or closing sockets.
   * @param {string} name
   */
  sockets(name) {
    return this.#documents.get(name)?.sockets ?? 0;
  }

  /** Stops abruptly, as if the process had died. */
  stop() {
    this.#isStarted = false;
    for (const timer of this.#restartTimers.values()) clearTimeout(timer);
    for (const name of this.#documents.keys()) this.#discard(name);
  }

  /**
   * Does to one document what a crash would: drops its sockets, forgets its text, and refuses
   * connections for a while.
   * @param {string} name
   */
  #restart(name) {
    if (this.#restartTimers.has(name)) return;

    const timer = setTimeout(() => this.#restartTimers.delete(name), RESTART_MS);
    this.#restartTimers.set(name, timer);
    this.#discard(name);
  }

  /** @param {string} name */
  #create(name) {
    const idle = this.#oldestIdle;
    if (idle && this.#documents.size >= MAX_DOCUMENTS) this.#discard(idle);

    const document = new SharedDocument();
    this.#documents.set(name, document);
    return document;
  }

  /** @param {string} name */
  #discard(name) {
    this.#documents.get(name)?.close();
    this.#documents.delete(name);
  }

  /** The name of the oldest document that has no sockets. */
  get #oldestIdle() {
    return [...this.#documents.keys()].find((name) => this.sockets(name) === 0);
  }
}

/**
 * Returns the document's name, or an empty string if it is invalid.
 * @param {URL} url
 */
function nameIn({ pathname }) {
  return PATH.exec(pathname)?.[1] ?? '';
}
