// What the demo's servers need from their host, which is Node or, on a static site, a worker.

export type Frame = string | Uint8Array;

/** The server's end of an open WebSocket. Once it has ended, its methods do nothing. */
export interface ServerSocket {
  send(frame: Frame): void;
  close(code: number, reason?: string): void;
  /** Ends the connection without a closing handshake, as a crash would. */
  drop(): void;
}

export interface SocketListener {
  onMessage?(frame: Frame): void;
  /** Called once, whichever side has ended the connection, and never from within a method call. */
  onClose?(code: number): void;
}

/** An HTTP status, and a body to send as JSON. */
export type Reply = [status: number, body?: unknown];

/** A server without any I/O of its own. */
export interface Backend {
  /** The server receives the requests and sockets whose path starts with this. */
  readonly path: string;
  respond(method: string, url: URL): Reply;
  /** Returns the HTTP status that refuses a socket, or `undefined` to accept it. */
  refusalOf(url: URL): number | undefined;
  /** Serves a socket that `refusalOf()` has just accepted. */
  open(socket: ServerSocket, url: URL): SocketListener;
}
