import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Connection, Hocuspocus } from '@hocuspocus/server';
import { WebSocketServer } from 'ws';
import * as Y from 'yjs';

/** The real Hocuspocus server on a free port. Documents survive a restart, as if in a database. */
export class HocuspocusServer {
  /** Tokens that start with `reader` are read-only. */
  readonly validTokens = new Set(['valid']);
  /** Every token received, as `document:token`. */
  readonly logins: string[] = [];
  /** The request URL of every socket so far. */
  readonly urls: string[] = [];
  /** While set, the server waits for it before it handles any message. */
  stall: Promise<void> | null = null;
  /** Makes the server drop a connection that sends a matching message. */
  rejects: (message: Uint8Array) => boolean = () => false;
  readonly #stored = new Map<string, Uint8Array>();
  readonly #http = createServer();
  readonly #sockets = new WebSocketServer({ server: this.#http, maxPayload: 1_000_000 });
  #hocuspocus = this.#create();
  #port = 0;

  constructor() {
    this.#sockets.on('connection', (socket, request) => {
      this.urls.push(request.url ?? '');
      // A message above `maxPayload` is an error here, and closes the socket.
      socket.on('error', () => undefined);
      this.#hocuspocus.handleConnection(socket, request);
    });
  }

  async start(): Promise<this> {
    await once(this.#http.listen(this.#port, '127.0.0.1'), 'listening');
    this.#port = (this.#http.address() as AddressInfo).port;
    return this;
  }

  async stop(): Promise<void> {
    for (const [name, doc] of this.#hocuspocus.documents) {
      this.#stored.set(name, Y.encodeStateAsUpdate(doc));
    }
    for (const socket of this.#sockets.clients) socket.terminate();
    await new Promise((resolve) => this.#http.close(resolve));
    this.#hocuspocus = this.#create();
  }

  get url(): string {
    return `ws://127.0.0.1:${this.#port}`;
  }

  /** The number of sockets. */
  get open(): number {
    return this.#sockets.clients.size;
  }

  connections(room = 'room'): Connection[] {
    return this.#hocuspocus.documents.get(room)?.getConnections() ?? [];
  }

  text(room = 'room'): string {
    return this.#hocuspocus.documents.get(room)?.getText('text').toString() ?? '';
  }

  /** The user names in the server's awareness states. */
  names(room = 'room'): string[] {
    const states = this.#hocuspocus.documents.get(room)?.awareness.getStates().values() ?? [];
    return [...states].map((state) => String(state['name'])).sort();
  }

  #create(): Hocuspocus {
    const check = (documentName: string, token: string): void => {
      this.logins.push(`${documentName}:${token}`);
      if (!this.validTokens.has(token)) throw { reason: `${token} has expired` };
    };
    return new Hocuspocus({
      quiet: true,
      onAuthenticate: async ({ documentName, token, connectionConfig }) => {
        check(documentName, token);
        connectionConfig.readOnly = token.startsWith('reader');
        return { token };
      },
      onTokenSync: async ({ documentName, token }) => check(documentName, token),
      beforeHandleMessage: async ({ update, connection }) => {
        if (!this.rejects(update)) return this.stall;
        connection.webSocket.terminate();
        await new Promise(() => undefined);
      },
      onLoadDocument: async ({ documentName, document }) => {
        const stored = this.#stored.get(documentName);
        if (stored) Y.applyUpdate(document, stored);
      },
      onStoreDocument: async ({ documentName, document }) => {
        this.#stored.set(documentName, Y.encodeStateAsUpdate(document));
      },
    });
  }
}
