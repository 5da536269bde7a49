import { once } from 'node:events';
import { Hocuspocus } from '@hocuspocus/server';
import { WebSocketServer } from 'ws';
import * as Y from 'yjs';

/** The characters that every note starts with. */
const NOTE_LENGTH = 2000;

/** A Hocuspocus server that counts its traffic, and has a map in place of a database. */
export class NotesServer {
  messagesUp = 0;
  /** Without WebSocket framing. */
  bytesDown = 0;
  #isDown = false;
  #stored = new Map();
  #hocuspocus = new Hocuspocus({
    quiet: true,
    onLoadDocument: async ({ documentName, document }) => {
      Y.applyUpdate(document, Y.encodeStateAsUpdate(this.#docOf(documentName)));
    },
    onChange: async ({ documentName, update }) => Y.applyUpdate(this.#docOf(documentName), update),
  });
  #sockets = new WebSocketServer({ port: 0, host: '127.0.0.1', verifyClient: () => !this.#isDown });

  static async start() {
    const server = new NotesServer();
    server.#sockets.on('connection', (socket) => server.#serve(socket));
    await once(server.#sockets, 'listening');
    return server;
  }

  get url() {
    return `ws://127.0.0.1:${this.#sockets.address().port}`;
  }

  get sockets() {
    return this.#sockets.clients.size;
  }

  /** The characters that the server has received for a note. */
  addedTo(name) {
    return this.#docOf(name).getText('text').length - NOTE_LENGTH;
  }

  /** While it is down, the server has no connections, and refuses new ones. */
  setDown(isDown) {
    this.#isDown = isDown;
    if (isDown) for (const socket of this.#sockets.clients) socket.terminate();
  }

  async close() {
    this.setDown(true);
    await new Promise((resolve) => this.#sockets.close(resolve));
    // Their timers would keep the process alive.
    for (const document of this.#hocuspocus.documents.values()) document.destroy();
  }

  #serve(socket) {
    const send = socket.send.bind(socket);
    socket.send = (data, ...rest) => {
      this.bytesDown += data.length;
      send(data, ...rest);
    };

    const client = this.#hocuspocus.handleConnection(socket, new Request('http://localhost'));
    socket.on('close', (code) => client.handleClose({ code, reason: '' }));
    socket.on('message', (data) => {
      this.messagesUp += 1;
      client.handleMessage(new Uint8Array(data));
    });
  }

  #docOf(name) {
    if (!this.#stored.has(name)) {
      const doc = new Y.Doc();
      doc.getText('text').insert(0, 'x'.repeat(NOTE_LENGTH));
      this.#stored.set(name, doc);
    }
    return this.#stored.get(name);
  }
}
