import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import type { WebSocketConstructor } from '../common/options.ts';
import { redact } from './redact.ts';

/** One document's end of a shared socket. */
export interface SocketListener {
  opened(): void;
  /** Receives a message without its document name. */
  received(message: Uint8Array): void;
  /** The server sent something that is not a Hocuspocus frame. */
  malformed(): void;
  failed(event: Event): void;
  closed(code: number, reason: string): void;
}

/** Documents share a socket only if these are equal. */
interface Pool {
  readonly WebSocket: WebSocketConstructor;
  readonly url: string;
  /** Cookies are sent once per socket, so another user's document would be opened under this login. */
  readonly user: string | undefined;
}

/**
 * A WebSocket to a Hocuspocus server, shared by the documents that this page leads (Y18). Each frame
 * starts with a document name, and the server authenticates each document separately.
 */
export class HocuspocusSocket {
  readonly #socket: WebSocket;
  readonly #retire: () => void;
  readonly #createdAt = performance.now();
  readonly #listeners = new Map<string, SocketListener>();
  /**
   * The documents that the server may hold state for, which therefore cannot attach again. After a
   * denial, the server ignores further tokens for that name. After it closes a document, it queues the
   * frames that were in flight, and would apply them under the next token, which may be another user's.
   */
  readonly #usedNames = new Set<string>();
  /** The latest tokens sent. A close reason reaches every document, and could quote any of them. */
  readonly #tokens = new Set<string>();

  /** Returns a socket of the pool that can take the document, and opens one if there is none. */
  static for({ WebSocket, url, user }: Pool, name: string): HocuspocusSocket {
    const key = JSON.stringify([url, user]);
    const open = openSockets.get(WebSocket) ?? new Map<HocuspocusSocket, string>();
    openSockets.set(WebSocket, open);
    for (const [socket, to] of open) if (to === key && socket.#accepts(name)) return socket;
    const socket: HocuspocusSocket = new HocuspocusSocket(new WebSocket(url) as WebSocket, () =>
      open.delete(socket),
    );
    open.set(socket, key);
    return socket;
  }

  /** @param retire - Called when the socket must take no more documents. */
  constructor(socket: WebSocket, retire: () => void = () => undefined) {
    this.#socket = socket;
    this.#retire = retire;
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => this.#notifyAll((listener) => listener.opened());
    socket.onmessage = ({ data }) => this.#receive(data);
    socket.onerror = (event) => this.#notifyAll((listener) => listener.failed(event));
    socket.onclose = ({ code, reason }) => {
      retire();
      this.#notifyAll((listener) => listener.closed(code, reason));
    };
  }

  /** Never calls the listener synchronously. */
  attach(name: string, listener: SocketListener): void {
    this.#usedNames.add(name);
    this.#listeners.set(name, listener);
    if (this.#socket.readyState !== OPEN) return;
    queueMicrotask(() => this.#listeners.get(name) === listener && listener.opened());
  }

  /** Closes the socket with its last document. `isOpenOnServer` is false if the server ended it. */
  detach(name: string, { isOpenOnServer }: { readonly isOpenOnServer: boolean }): void {
    this.#listeners.delete(name);
    if (this.#listeners.size === 0) {
      this.#retire();
      this.#socket.close();
    } else if (this.#socket.readyState === CONNECTING) this.#usedNames.delete(name);
    else if (isOpenOnServer) this.send(name, Uint8Array.of(MESSAGE.close));
  }

  send(name: string, message: Uint8Array): void {
    if (this.#socket.readyState !== OPEN) return;
    const frame = encoding.encode((encoder) => {
      encoding.writeVarString(encoder, name);
      encoding.writeUint8Array(encoder, message);
    });
    this.#socket.send(frame as Uint8Array<ArrayBuffer>);
  }

  sendToken(name: string, token: string): void {
    this.#tokens.delete(token);
    this.#tokens.add(token);
    const [oldest = ''] = this.#tokens;
    if (this.#tokens.size > MAX_DOCUMENTS) this.#tokens.delete(oldest);
    const message = encoding.encode((encoder) => {
      encoding.writeVarUint(encoder, MESSAGE.auth);
      encoding.writeVarUint(encoder, AUTH.token);
      encoding.writeVarString(encoder, token);
    });
    this.send(name, message);
  }

  redact(reason: string): string {
    return redact(reason, this.#tokens);
  }

  #accepts(name: string): boolean {
    const names = this.#usedNames;
    // Otherwise `reconnect()` would return to a hung handshake that another document keeps alive.
    const ageMs = performance.now() - this.#createdAt;
    if (this.#socket.readyState === CONNECTING && ageMs >= SLOW_HANDSHAKE_MS) return false;
    return this.#socket.readyState <= OPEN && !names.has(name) && names.size < MAX_DOCUMENTS;
  }

  #receive(data: unknown): void {
    const frame = readFrame(data);
    if (!frame?.name) return this.#notifyAll((listener) => listener.malformed());
    const { name, message } = frame;
    const listener = this.#listeners.get(name);
    if (listener) listener.received(message);
    else if (String(message.subarray(0, CLOSE_REPLY.length + 1)) === String(CLOSE_REPLY)) {
      this.#usedNames.delete(name);
    }
  }

  #notifyAll(notify: (listener: SocketListener) => void): void {
    for (const [name, listener] of [...this.#listeners]) {
      // An application's event listener may have closed another document.
      if (this.#listeners.get(name) === listener) notify(listener);
    }
  }
}

function readFrame(data: unknown): { name: string; message: Uint8Array } | undefined {
  if (typeof data === 'string') return undefined;
  try {
    const decoder = decoding.createDecoder(new Uint8Array(data as ArrayBuffer));
    const name = decoding.readVarString(decoder);
    return { name, message: decoding.readTailAsUint8Array(decoder) };
  } catch {
    // The caller reports it. The decoder's error only says that the frame is too short.
    return undefined;
  }
}

/** Hocuspocus's message types. The first two, and their contents, are the same as in y-websocket. */
export const MESSAGE = { sync: 0, awareness: 1, auth: 2, close: 7 } as const;
/** The subtypes of an `auth` message. The server sends `token` to request a new one. */
export const AUTH = { token: 0, denied: 1, authenticated: 2 } as const;
/** `WebSocket.CONNECTING` and `WebSocket.OPEN`, inlined because Node 20 has no global `WebSocket`. */
export const [CONNECTING, OPEN] = [0, 1];

/** The server's reply to `close`. Nothing was sent after that, so the server has forgotten the name. */
const CLOSE_REPLY = encoding.encode((encoder) => {
  encoding.writeVarUint(encoder, MESSAGE.close);
  encoding.writeVarString(encoder, 'provider_initiated');
});
/** Bounds what one socket remembers. Further documents open another socket. */
const MAX_DOCUMENTS = 1024;
const SLOW_HANDSHAKE_MS = 5000;

/** Each socket with its URL and user, by the class that opened it. */
const openSockets = new WeakMap<WebSocketConstructor, Map<HocuspocusSocket, string>>();
