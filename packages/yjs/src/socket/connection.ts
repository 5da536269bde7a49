import { unref } from '@doyen/core/internal';
import { type Closure, DROPPED, type Frame } from './messages.ts';
import {
  type Client,
  type Protocol,
  type RoutedConnection,
  type Router,
  readHead,
  SYNC,
} from './protocols/protocol.ts';

/** The arguments for the WebSocket constructor, and the protocol that the socket carries. */
export interface Target {
  readonly protocol: Protocol;
  readonly url: string;
  readonly subprotocols: readonly string[];
  /** Whose login the socket is meant to carry, if the application has said so. */
  readonly user?: string | null | undefined;
}

export interface ConnectionListener {
  /**
   * Called before the clients get their `open` reply, so that the listener can add more clients.
   */
  onOpen(connection: Connection): void;
  /** The server has accepted the login. Called before its first sync frame is routed. */
  onSync(connection: Connection): void;
  /** The server or the network has ended the connection. */
  onClose(connection: Connection, closure: Closure): void;
  /** A client needs a new connection. See {@link RoutedConnection.renew}. */
  renew(client: Client, frame: Frame | undefined): void;
}

/** The circumstances in which a client joined a connection. */
interface JoinInfo {
  /** Whether its provider's socket was open before, on another connection. */
  readonly isMoved: boolean;
  /**
   * Whether the connection was already open. If so, it may have been authenticated with an older
   * cookie than the client's page has now.
   */
  readonly isLate?: boolean;
}

/** The state that a connection keeps for one client. */
interface Session extends JoinInfo {
  /**
   * Whether the client has moved to a newer connection. It receives no more frames from this one,
   * but the frames that it sent before the move are still written.
   */
  isReleased: boolean;
  /** For each document address, the frame that removes the client's cursor when it leaves. */
  readonly cursorRemovals: Map<string, Uint8Array>;
}

/** One real WebSocket of the leader, and the clients that use it. */
export class Connection implements RoutedConnection {
  readonly number = ++connectionCount;
  /**
   * A `retired` connection has been replaced. It delivers nothing more to its clients, but still
   * writes the frames that they had already sent to it.
   */
  state: 'connecting' | 'open' | 'retired' | 'closed' = 'connecting';
  readonly #protocol: Protocol;
  readonly #listener: ConnectionListener;
  readonly #socket: WebSocket;
  readonly #router: Router;
  readonly #sessions = new Map<Client, Session>();
  /** The frames that were written while connecting. */
  readonly #queue: Frame[] = [];
  #queuedBytes = 0;
  #heardAt = 0;
  #hasSynced = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @throws what the WebSocket constructor throws. */
  constructor({ protocol, url, subprotocols }: Target, listener: ConnectionListener) {
    this.#protocol = protocol;
    this.#listener = listener;
    this.#router = protocol.createRouter(this);

    const socket = new WebSocket(url, [...subprotocols]);
    this.#socket = socket;
    socket.binaryType = 'arraybuffer';

    let hasError = false;
    socket.onopen = () => this.#onOpen();
    socket.onmessage = ({ data }) =>
      this.#onMessage(typeof data === 'string' ? data : new Uint8Array(data));
    socket.onerror = () => {
      hasError = true;
    };
    socket.onclose = ({ code, reason, wasClean }) =>
      this.#fail({ code, reason, wasClean, hasError });
  }

  /** Does nothing if the client has already been added. */
  add(client: Client, joinInfo: JoinInfo): void {
    if (this.#sessions.has(client)) return;
    this.#sessions.set(client, { ...joinInfo, isReleased: false, cursorRemovals: new Map() });
    if (this.state === 'open') this.#announce(client);
  }

  /** Records that a client has moved to a newer connection. Once all have, this one retires. */
  release(client: Client): void {
    const session = this.#sessions.get(client);
    if (session) session.isReleased = true;
    if (this.clients.length === 0) this.retire();
  }

  /**
   * Removes a client, and cleans up its cursors and documents on the server, which cannot see that
   * a virtual socket has closed. The connection closes once it has no sessions left.
   */
  remove(client: Client): void {
    const session = this.#sessions.get(client);
    if (!session) return;
    this.#sessions.delete(client);
    for (const cursorRemoval of session.cursorRemovals.values()) this.write(cursorRemoval);
    this.#router.leave(client);
    if (this.#sessions.size === 0) this.close();
    else if (this.clients.length === 0) this.retire();
  }

  /**
   * Removes every client's cursors. Closing the connection is not enough, because the server then
   * removes only the cursors that it first saw on this connection, and not those that moved here.
   */
  removeAllCursors(): void {
    for (const { cursorRemovals } of this.#sessions.values()) {
      for (const cursorRemoval of cursorRemovals.values()) this.write(cursorRemoval);
    }
  }

  fromClient(client: Client, frame: Frame, cursorRemoval: Uint8Array | null): void {
    const session = this.#sessions.get(client);
    if (!session) return;
    const head = readHead(this.#protocol, frame);
    if (head && head.type === this.#protocol.closeType) session.cursorRemovals.delete(head.address);
    this.#router.fromClient(client, frame, head);
    if (head && cursorRemoval) session.cursorRemovals.set(head.address, cursorRemoval);
  }

  /**
   * Closes the connection after a delay, so that frames in flight still reach the server (Y37). The
   * delay also keeps the server from unloading the document before the next connection opens it.
   */
  retire(): void {
    if (this.state === 'connecting') this.close();
    if (this.state !== 'open') return;
    this.state = 'retired';
    this.#timer = setTimeout(() => this.close(), RETIRED_MS);
  }

  close(): void {
    this.state = 'closed';
    clearTimeout(this.#timer);
    this.#socket.close();
    unref(this.#socket);
  }

  write(frame: Frame): void {
    const socket = this.#socket;
    if (this.state === 'closed') return;
    if (this.#queuedBytes + socket.bufferedAmount > MAX_UNSENT_BYTES) {
      this.#fail(DROPPED);
      return;
    }

    if (this.state === 'connecting') {
      this.#queue.push(frame);
      this.#queuedBytes += frame.length;
    } else if (socket.readyState === socket.OPEN) {
      socket.send(frame as Uint8Array<ArrayBuffer>);
    }
  }

  deliver(client: Client, frame: Frame): void {
    if (this.#serves(client)) client.deliver(frame);
  }

  renew(client: Client, frame?: Frame): void {
    if (this.#serves(client)) this.#listener.renew(client, frame);
  }

  get clients(): Client[] {
    const clients: Client[] = [];
    for (const [client, { isReleased }] of this.#sessions) {
      if (!isReleased) clients.push(client);
    }
    return clients;
  }

  get isSilent(): boolean {
    return this.state === 'open' && Date.now() - this.#heardAt > SILENT_MS;
  }

  isLate(client: Client): boolean {
    return this.#sessions.get(client)?.isLate ?? false;
  }

  /**
   * Returns the closure to report to a client. A moved socket's URL may contain a token that has
   * expired since it first opened. The server's close code for that would stop y-websocket
   * permanently, whereas after code 1006 it reconnects with its current URL (Y35).
   */
  closureFor(client: Client, closure: Closure): Closure {
    return this.#sessions.get(client)?.isMoved && !this.#hasSynced ? DROPPED : closure;
  }

  #serves(client: Client): boolean {
    return this.state === 'open' && this.#sessions.get(client)?.isReleased === false;
  }

  #onOpen(): void {
    this.#listener.onOpen(this);
    this.state = 'open';
    this.#heardAt = Date.now();
    this.#queuedBytes = 0;
    for (const frame of this.#queue.splice(0)) this.write(frame);
    for (const client of this.clients) this.#announce(client);
  }

  #announce(client: Client): void {
    client.send({ type: 'open', connection: this.number, protocol: this.#socket.protocol });
  }

  #onMessage(frame: Frame): void {
    if (this.state !== 'open') return;
    const head = readHead(this.#protocol, frame);
    this.#heardAt = Date.now();
    if (head?.type === SYNC && !this.#hasSynced) {
      this.#hasSynced = true;
      this.#listener.onSync(this);
    }
    this.#router.fromServer(frame, head);
  }

  #fail(closure: Closure): void {
    const isInUse = this.state === 'connecting' || this.state === 'open';
    this.close();
    if (isInUse) this.#listener.onClose(this, closure);
  }
}

let connectionCount = 0;

const RETIRED_MS = 1000;
/**
 * A connection counts as dead after this much silence. It is just below the 30 s after which both
 * providers reconnect by default. A healthy server echoes a cursor every 15 s.
 */
const SILENT_MS = 29_000;
const MAX_UNSENT_BYTES = 64 * 1024 * 1024;
