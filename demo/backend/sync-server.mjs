// The editor's server: an ordinary y-websocket server that knows nothing about Doyen.
//
//   WebSocket /sync/USER/NOTE   syncs a note
//   GET       /sync/USER        counts the user's sockets, and each note's characters
//   POST      /sync/USER        restarts, for this user only
import { Notebook } from './notebook.mjs';
import { SAMPLES } from './samples.mjs';
import { MAX_DOCUMENT_BYTES } from './shared-document.mjs';

/** @import { Backend, Reply, ServerSocket } from './backend.d.ts' */

/** One message can hold a whole document. */
export const SYNC_LIMITS = {
  maxMessageBytes: MAX_DOCUMENT_BYTES + 1024,
  maxBufferedBytes: 2 * MAX_DOCUMENT_BYTES,
};

/** Accepts the same users as `nameIn()` in src/address.ts. */
const PATH = /^\/sync\/([\w.-]{1,64})(?:\/(\w+))?$/;
/** At the limit, the oldest idle notebook is evicted. */
const MAX_NOTEBOOKS = 32;
const RESTART_MS = 2_000;

/**
 * Serves notes from memory. Stopping the server discards them.
 * @implements {Backend}
 */
export class SyncServer {
  path = '/sync/';
  #isStarted = true;
  /** @type {Map<string, Notebook>} */
  #notebooks = new Map();
  /** @type {Map<string, ReturnType<typeof setTimeout>>} The users whose server is down. */
  #restartTimers = new Map();

  /**
   * @param {string} method
   * @param {URL} url
   * @returns {Reply}
   */
  respond(method, url) {
    const { user, note } = addressIn(url);
    if (!user || note) return [404];
    if (!this.#isStarted || !this.#hasRoomFor(user)) return [503];

    if (method === 'POST') this.#restart(user);

    const isRestarting = this.#restartTimers.has(user);
    const { sockets, characters, version } = this.#notebookOf(user);
    return [200, { isRestarting, sockets, characters, version }];
  }

  /** @param {URL} url */
  refusalOf(url) {
    const { user, note } = addressIn(url);
    if (!Object.hasOwn(SAMPLES, note)) return 404;
    if (!this.#isStarted || this.#restartTimers.has(user)) return 503;

    return this.#hasRoomFor(user) ? undefined : 503;
  }

  /**
   * @param {ServerSocket} socket
   * @param {URL} url
   */
  open(socket, url) {
    const { user, note } = addressIn(url);
    return this.#notebookOf(user).notes.get(note)?.open(socket) ?? {};
  }

  /**
   * Returns the number of a user's open or closing sockets.
   * @param {string} user
   */
  sockets(user) {
    return this.#notebooks.get(user)?.sockets ?? 0;
  }

  /** Stops abruptly, as if the process had died. */
  stop() {
    this.#isStarted = false;
    for (const timer of this.#restartTimers.values()) clearTimeout(timer);
    for (const user of this.#notebooks.keys()) this.#discard(user);
  }

  /**
   * Does to one user what a crash would: drops their sockets, forgets their edits, and refuses
   * connections for a while.
   * @param {string} user
   */
  #restart(user) {
    if (this.#restartTimers.has(user)) return;

    const timer = setTimeout(() => this.#restartTimers.delete(user), RESTART_MS);
    this.#restartTimers.set(user, timer);
    this.#discard(user);
  }

  /** @param {string} user */
  #hasRoomFor(user) {
    const isFull = this.#notebooks.size >= MAX_NOTEBOOKS && this.#oldestIdle === undefined;
    return !isFull || this.#notebooks.has(user);
  }

  /** @param {string} user */
  #notebookOf(user) {
    return this.#notebooks.get(user) ?? this.#create(user);
  }

  /** @param {string} user */
  #create(user) {
    const idle = this.#oldestIdle;
    if (idle && this.#notebooks.size >= MAX_NOTEBOOKS) this.#discard(idle);

    const notebook = new Notebook();
    this.#notebooks.set(user, notebook);
    return notebook;
  }

  /** @param {string} user */
  #discard(user) {
    this.#notebooks.get(user)?.close();
    this.#notebooks.delete(user);
  }

  /** The user of the oldest notebook that has no sockets. */
  get #oldestIdle() {
    return [...this.#notebooks.keys()].find((user) => this.sockets(user) === 0);
  }
}

/**
 * Returns empty strings for what is missing or invalid.
 * @param {URL} url
 */
function addressIn({ pathname }) {
  const [, user = '', note = ''] = PATH.exec(pathname) ?? [];
  return { user, note };
}
