/** The fields that Doyen reads from the events of a socket. */
export interface SocketEvent {
  readonly type: string;
  readonly data?: unknown;
  readonly code?: number;
  readonly reason?: string;
}

/** The part of a WebSocket that Doyen uses. Browsers, `ws` for Node, Deno, Bun and workerd have it. */
export interface Socket {
  binaryType: string;
  readonly readyState: number;
  /** Missing in older versions of workerd. */
  readonly bufferedAmount?: number;
  send(data: string | Uint8Array): void;
  close(code?: number, reason?: string): void;
  addEventListener(
    type: 'open' | 'message' | 'close' | 'error',
    listener: (event: SocketEvent) => void,
  ): void;
}

/** A `WebSocket` class. */
export type SocketClass = new (url: string, protocols?: string[]) => object;

/** `WebSocket.OPEN`; the class may be missing. */
export const OPEN = 1;

/** Codes by which one end tells the other why it closes a socket. */
export const CLOSE = {
  /** The node leaves its cluster now. */
  done: 1000,
  /** The node had left its cluster before the socket came. */
  left: 1001,
  malformed: 4400,
  unproved: 4401,
  otherCluster: 4404,
  silent: 4408,
  itself: 4409,
  full: 4503,
} as const;

/** Calls a socket that may have ended and throws then: its `close` event tells the link. */
export function attempt(act: () => void): boolean {
  try {
    act();
    return true;
  } catch {
    return false;
  }
}

/**
 * Closes a socket that becomes no link. Its other end may still send what is an error of the socket, and
 * Node would end the process if nobody listened to that.
 */
export function refuse(socket: Socket, code: number, reason: string): void {
  attempt(() => socket.addEventListener('error', () => undefined));
  attempt(() => socket.close(code, reason));
}
