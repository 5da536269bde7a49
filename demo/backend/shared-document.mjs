// The server's side of y-websocket's protocol, as specified in PROTOCOL.md of y-protocols. The
// server that comes with y-websocket needs Node, so it could not run in a worker.
import { createDecoder, readVarUint, readVarUint8Array } from 'lib0/decoding';
import { encode, writeVarUint, writeVarUint8Array } from 'lib0/encoding';
import {
  Awareness,
  applyAwarenessUpdate,
  encodeAwarenessUpdate,
  removeAwarenessStates,
} from 'y-protocols/awareness';
import { readSyncMessage, writeSyncStep1, writeUpdate } from 'y-protocols/sync';
import { Doc, encodeStateAsUpdate } from 'yjs';

/** @import { Encoder } from 'lib0/encoding' */
/** @import { Frame, ServerSocket, SocketListener } from './backend.d.ts' */

/** Bounds memory use while allowing years of typing. */
export const MAX_DOCUMENT_BYTES = 4 * 1024 * 1024;

/** Each message starts with one of these types. */
const SYNC = 0;
const AWARENESS = 1;

const MALFORMED = 1007;
/** y-websocket treats this close code as final and does not reconnect immediately. */
const TOO_LARGE = 4413;

/** An in-memory document with its sockets. */
export class SharedDocument {
  #doc = new Doc();
  #awareness = new Awareness(this.#doc);
  /** @type {Map<ServerSocket, Set<number>>} The client IDs whose cursors each socket has added. */
  #sockets = new Map();
  #bytes = 0;

  /** @param {string} sample */
  constructor(sample) {
    // Every run writes the sample under the same client ID, so Yjs sees one edit however often the
    // server restarts, and a sample that has been deleted stays deleted.
    this.#doc.clientID = 0;
    this.#doc.getText('text').insert(0, sample);
    // After an empty answer, a page keeps its socket for 10 s, in case the server is still loading.
    this.#doc.getMap('note').set('exists', true);

    // The server has no cursor of its own.
    this.#awareness.setLocalState(null);
    this.#awareness.on('update', this.#onAwarenessUpdate.bind(this));
    this.#doc.on('update', (update) => this.#onUpdate(update));
  }

  /**
   * @param {ServerSocket} socket
   * @returns {SocketListener}
   */
  open(socket) {
    if (this.#bytes > MAX_DOCUMENT_BYTES) {
      socket.close(TOO_LARGE, 'document too large');
      return {};
    }

    this.#sockets.set(socket, new Set());
    socket.send(syncMessage((encoder) => writeSyncStep1(encoder, this.#doc)));
    const present = [...this.#awareness.getStates().keys()];
    if (present.length > 0) socket.send(this.#awarenessMessage(present));

    return {
      onMessage: (frame) => this.#onMessage(socket, frame),
      onClose: () => this.#onClose(socket),
    };
  }

  /** The number of open or closing sockets. */
  get sockets() {
    return this.#sockets.size;
  }

  get characters() {
    return this.#doc.getText('text').length;
  }

  /** Drops every connection and discards the document. */
  close() {
    for (const socket of this.#sockets.keys()) socket.drop();
    this.#doc.destroy();
  }

  /**
   * @param {ServerSocket} socket
   * @param {Frame} frame
   */
  #onMessage(socket, frame) {
    if (typeof frame === 'string') {
      socket.close(MALFORMED, 'binary frames only');
      return;
    }

    try {
      const decoder = createDecoder(frame);
      const type = readVarUint(decoder);
      if (type === AWARENESS) {
        applyAwarenessUpdate(this.#awareness, readVarUint8Array(decoder), socket);
      } else if (type === SYNC) {
        const reply = syncMessage((encoder) => readSyncMessage(decoder, encoder, this.#doc, null));
        // An update needs no answer, and leaves only the type in the reply.
        if (reply.length > 1) socket.send(reply);
      }
    } catch {
      socket.close(MALFORMED, 'malformed message');
    }
  }

  /** @param {ServerSocket} socket */
  #onClose(socket) {
    const clients = this.#sockets.get(socket) ?? [];
    this.#sockets.delete(socket);
    removeAwarenessStates(this.#awareness, [...clients], null);
  }

  /** @param {Uint8Array} update */
  #onUpdate(update) {
    this.#broadcast(syncMessage((encoder) => writeUpdate(encoder, update)));

    this.#bytes += update.length;
    if (this.#bytes <= MAX_DOCUMENT_BYTES) return;
    // Measure the actual size, which excludes deleted content.
    this.#bytes = encodeStateAsUpdate(this.#doc).length;
    if (this.#bytes <= MAX_DOCUMENT_BYTES) return;
    for (const socket of this.#sockets.keys()) socket.close(TOO_LARGE, 'document too large');
  }

  /**
   * @param {Record<'added' | 'updated' | 'removed', number[]>} changes
   * @param {ServerSocket} origin
   */
  #onAwarenessUpdate({ added, updated, removed }, origin) {
    const clients = this.#sockets.get(origin);
    for (const client of added) clients?.add(client);
    for (const client of removed) clients?.delete(client);

    // The sender gets its own update too. y-websocket reconnects after 30 s without a message, and
    // this echo is all that a lone, idle client receives.
    this.#broadcast(this.#awarenessMessage([...added, ...updated, ...removed]));
  }

  /** @param {number[]} clients */
  #awarenessMessage(clients) {
    return encode((encoder) => {
      writeVarUint(encoder, AWARENESS);
      writeVarUint8Array(encoder, encodeAwarenessUpdate(this.#awareness, clients));
    });
  }

  /** @param {Uint8Array} message */
  #broadcast(message) {
    for (const socket of this.#sockets.keys()) socket.send(message);
  }
}

/** @param {(encoder: Encoder) => void} writeBody */
function syncMessage(writeBody) {
  return encode((encoder) => {
    writeVarUint(encoder, SYNC);
    writeBody(encoder);
  });
}
