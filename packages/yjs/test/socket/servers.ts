// The real servers behind one interface, each with the same rules for logins.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Hocuspocus } from '@hocuspocus/server';
import { docs, getYDoc, setupWSConnection } from '@y/websocket-server/utils';
import { type WebSocket, WebSocketServer } from 'ws';
import type * as Y from 'yjs';

export type ServerKind = 'y-websocket' | 'hocuspocus';
export interface Login {
  readonly cookie: string;
  readonly token: string;
  /** The `user` parameter of the socket's URL. */
  readonly user: string;
  /** The document that the client asks for. */
  readonly room: string;
}

/** A sync server on a free port, which also serves the test's pages. */
export class SyncServer {
  judge: (login: Login) => 'write' | 'read' | 'deny' = () => 'write';
  /**
   * Runs first for each connection. If it returns `false`, the real server does not get the socket.
   */
  intercept: (socket: WebSocket, serve: () => void) => boolean = () => true;
  isDown = false;
  /** Bytes of WebSocket frames, in both directions. */
  bytes = 0;
  connectionCount = 0;
  readonly kind: ServerKind;
  readonly #http = createServer();
  readonly #sockets = new WebSocketServer({ noServer: true });
  readonly #outsiders = new WeakSet<WebSocket>();
  readonly #createBackend: () => Backend;
  #backend: Backend;

  private constructor(kind: ServerKind, create: (server: SyncServer) => Backend) {
    this.kind = kind;
    this.#createBackend = () => create(this);
    this.#backend = this.#createBackend();
  }

  static async start(kind: ServerKind, pages?: RequestListener): Promise<SyncServer> {
    const server = new SyncServer(kind, kind === 'y-websocket' ? yWebsocket : hocuspocus);
    if (pages) server.#http.on('request', pages);
    server.#http.on('upgrade', (request, stream, head) => {
      if (server.isDown) return void stream.destroy();
      server.#sockets.handleUpgrade(request, stream, head, (socket) =>
        server.#onConnection(socket, request),
      );
    });
    await once(server.#http.listen(0, '127.0.0.1'), 'listening');
    return server;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  get url(): string {
    return this.origin.replace('http', 'ws');
  }

  /** The open sockets, except those whose URL marks them as an outsider's. */
  get sockets(): WebSocket[] {
    return [...this.#sockets.clients].filter((socket) => !this.#outsiders.has(socket));
  }

  /** The documents that a client other than an outsider is connected to, sorted. */
  get connectedRooms(): string[] {
    const own = this.#backend.connections().filter(({ socket }) => !this.#outsiders.has(socket));
    return [...new Set(own.map(({ room }) => room))].sort();
  }

  document(room: string): Promise<Y.Doc> {
    return this.#backend.document(room);
  }

  /** Ends the connections to one document, as a server does when its permissions change. */
  kick(room: string): void {
    for (const connection of this.#backend.connections()) {
      if (connection.room === room && !this.#outsiders.has(connection.socket)) connection.close();
    }
  }

  /** Goes down, and loses every document. */
  crash(): void {
    this.goDown();
    this.#backend.close();
    this.#backend = this.#createBackend();
  }

  /** Drops every connection, and refuses new ones until `isDown` is cleared. */
  goDown(): void {
    this.isDown = true;
    for (const socket of this.#sockets.clients) socket.terminate();
  }

  async close(): Promise<void> {
    this.goDown();
    this.#http.closeAllConnections();
    await new Promise((resolve) => this.#http.close(resolve));
    this.#backend.close();
  }

  #onConnection(socket: WebSocket, request: IncomingMessage): void {
    const serve = () => this.#backend.serve(socket, request);
    if (request.url?.includes('outsider')) {
      this.#outsiders.add(socket);
      serve();
      return;
    }
    this.connectionCount += 1;
    const send = socket.send.bind(socket) as (...args: unknown[]) => void;
    socket.send = (data: Uint8Array, ...rest: unknown[]) => {
      this.bytes += data.length;
      send(data, ...rest);
    };
    socket.on('message', (data: Uint8Array) => {
      this.bytes += data.byteLength;
    });
    if (this.intercept(socket, serve)) serve();
  }
}

interface Backend {
  serve(socket: WebSocket, request: IncomingMessage): void;
  document(room: string): Promise<Y.Doc>;
  connections(): { room: string; socket: WebSocket; close(): void }[];
  close(): void;
}

function yWebsocket(server: SyncServer): Backend {
  return {
    serve(socket, request) {
      const url = new URL(request.url ?? '', 'ws://host');
      const verdict = server.judge({
        cookie: request.headers.cookie ?? '',
        token: url.searchParams.get('token') ?? '',
        user: url.searchParams.get('user') ?? '',
        room: url.pathname.slice(1),
      });
      if (verdict === 'deny') return socket.close(4401);
      const emit = socket.emit.bind(socket);
      // Sends text and unknown types back, and drops a viewer's edits.
      socket.emit = (type: string, ...args: unknown[]) => {
        if (type !== 'message') return emit(type, ...args);
        const [data, isBinary] = args as [ArrayBuffer, boolean];
        const [kind = 0, step = 0] = new Uint8Array(data);
        if (!isBinary || kind > 3) socket.send(data, { binary: isBinary });
        else if (verdict === 'write' || kind !== 0 || step === 0) emit(type, ...args);
        return true;
      };
      setupWSConnection(socket as never, request as never);
    },
    document: async (room) => getYDoc(room) as unknown as Y.Doc,
    connections: () =>
      [...docs].flatMap(([room, { conns }]) =>
        [...(conns.keys() as Iterable<WebSocket>)].map((socket) => ({
          room,
          socket,
          close: () => socket.close(),
        })),
      ),
    close() {
      for (const doc of docs.values()) doc.destroy();
      docs.clear();
    },
  };
}

function hocuspocus(server: SyncServer): Backend {
  const instance = new Hocuspocus({
    quiet: true,
    async onAuthenticate({
      token,
      documentName,
      requestHeaders,
      requestParameters,
      connectionConfig,
    }) {
      const cookie = requestHeaders.get('cookie') ?? '';
      const user = requestParameters.get('user') ?? '';
      const verdict = server.judge({ cookie, token, user, room: documentName });
      // Without a message, Hocuspocus logs nothing.
      if (verdict === 'deny') return Promise.reject({ reason: 'denied' });
      connectionConfig.readOnly = verdict === 'read';
    },
    onStateless: async ({ connection, payload }) => connection.sendStateless(payload),
  });
  const kept = new Map<string, ReturnType<Hocuspocus['openDirectConnection']>>();
  return {
    serve(socket, request) {
      const headers = { cookie: request.headers.cookie ?? '' };
      const client = instance.handleConnection(
        socket,
        new Request(`http://host${request.url}`, { headers }),
      );
      socket.on('message', (data: Buffer) => client.handleMessage(new Uint8Array(data)));
      socket.on('close', (code) => client.handleClose({ code, reason: '' }));
    },
    /** This also keeps the document in memory, in place of a database. */
    async document(room) {
      const connection = kept.get(room) ?? instance.openDirectConnection(room);
      kept.set(room, connection);
      return (await connection).document as Y.Doc;
    },
    connections: () =>
      [...instance.documents].flatMap(([room, document]) =>
        document.getConnections().map((connection) => ({
          room,
          socket: connection.webSocket,
          close: () => connection.close(),
        })),
      ),
    close() {
      for (const document of instance.documents.values()) document.destroy();
    },
  };
}
