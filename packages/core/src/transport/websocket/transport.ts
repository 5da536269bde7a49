import { DoyenError } from '../../base/error.ts';
import { redactUrls } from '../../base/redact.ts';
import { checkValue, hasMethods, type Rule } from '../../base/validation.ts';
import { Backoff } from '../../platform/backoff.ts';
import { WorkerTimer } from '../../platform/worker-timer.ts';
import { declareSecret } from '../declare-secret.ts';
import type { SharedSecret } from '../proof.ts';
import type {
  Lane,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from '../transport.ts';
import { type Ending, Link } from './link.ts';
import { type CheckedOptions, resolveOptions, type WebSocketOptions } from './options.ts';
import { CLOSE, refuse, type Socket } from './socket.ts';

/** The transport returned by {@link websocket}. */
export interface WebSocketTransport extends Transport {
  /**
   * Adopts a socket that your server has accepted. The remote node becomes a cluster member, so
   * authenticate it and check its origin first.
   *
   * @param socket - Held until `join()` if the node has not started, and closed if it has left.
   * @throws TypeError if `socket` does not implement the standard WebSocket interface.
   */
  accept(socket: Socket): void;
}

/**
 * Creates a WebSocket transport for places without WebRTC: edge workers, Deno, Bun and networks
 * that block it. One member listens, and the others connect to it. The listener relays between
 * members that have no direct link.
 *
 * @param options - Set `url` to connect, or omit it and call `accept()` to listen.
 * @returns A transport for one node. Starting it throws DoyenError `unsupported` if `url` is set
 * and there is no `WebSocket` class.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const transport = websocket({ url: 'wss://hub.example', secret });
 * const node = await join({ cluster: 'orders', transport });
 */
export function websocket(options: WebSocketOptions = {}): WebSocketTransport {
  return new SocketTransport(resolveOptions(options));
}

class SocketTransport implements WebSocketTransport {
  readonly #options: CheckedOptions;
  readonly #end = new AbortController();
  readonly #timers: WorkerTimer;
  readonly #links = new Map<string, Link>();
  readonly #backoff = new Backoff();
  /** Sockets that the application handed over before the node started. */
  readonly #early = new Set<Socket>();
  #start: Start | null = null;
  #linkCount = 0;
  /** Cancels the dialer's reconnect timer or the listener's discovery timer. */
  #cancelNext: () => void = () => undefined;
  #hasDiscovered = false;
  #hasReportedOutage = false;
  #hasReportedAuthFailure = false;

  constructor(options: CheckedOptions) {
    this.#options = options;
    this.#timers = new WorkerTimer((why) => this.#start?.handler.fault('no-worker-timers', why));
  }

  start(handler: TransportHandler, own: TransportStartOptions): void {
    const { url, WebSocket = globalThis.WebSocket } = this.#options;
    if (url !== undefined && !WebSocket) {
      const remedy = 'Pass a class as the WebSocket option, such as the one from ws';
      throw new DoyenError('unsupported', `websocket(): this runtime has no WebSocket. ${remedy}.`);
    }
    if (own.signal.aborted || this.#end.signal.aborted) return;
    own.signal.addEventListener('abort', () => void this.close(), { signal: this.#end.signal });
    const { secret } = this.#options;
    if (secret === undefined) return this.#begin({ handler, own });
    this.#begin({ handler, own, secret: declareSecret(secret, own.instance, this.#end.signal) });
  }

  #begin(start: Start): void {
    this.#start = start;
    if (this.#options.url !== undefined) this.#dial();
    else this.#cancelNext = this.timer(() => this.#discovered(), LISTEN_MS);
    for (const socket of this.#early) this.#link(socket);
    this.#early.clear();
  }

  accept(socket: Socket): void {
    checkValue('socket', socket, SOCKET, 'accept()');
    const count = this.#links.size + this.#early.size;
    if (this.#end.signal.aborted) refuse(socket, CLOSE.left, 'left');
    else if (count >= this.#options.maxLinks && !this.#makeRoom())
      refuse(socket, CLOSE.full, 'full');
    else if (this.#start) this.#link(socket);
    else {
      this.#early.add(socket);
      for (const type of ['close', 'error'] as const) {
        socket.addEventListener(type, () => this.#early.delete(socket));
      }
    }
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    return this.#links.get(peer)?.send(bytes, lane) ?? 'dropped';
  }

  async close(): Promise<void> {
    const links = [...this.#links.values()];
    this.#links.clear();
    this.#end.abort();
    this.#cancelNext();
    for (const socket of this.#early) refuse(socket, CLOSE.left, 'left');
    await Promise.all(links.map((link) => link.close(CLOSE.done)));
    this.#timers.close();
  }

  timer(callback: () => void, delayMs: number): () => void {
    return this.#timers.set(callback, delayMs);
  }

  #connect(): Socket {
    const { url = '', protocols = [], WebSocket = globalThis.WebSocket } = this.#options;
    return new WebSocket(url, [protocols].flat() as string[]) as Socket;
  }

  #dial(): void {
    if (this.#end.signal.aborted) return;
    const dialedAt = performance.now();
    const ended = (ending: Ending): void => {
      if (this.#end.signal.aborted) return;
      const isSettled = performance.now() - dialedAt > SETTLED_MS;
      if (isSettled || ending.isHalfOpen) this.#backoff.reset();
      this.#reportOutage(ending);
      this.#cancelNext = this.timer(() => this.#dial(), this.#backoff.nextDelayMs());
    };
    try {
      this.#link(this.#connect(), ended);
    } catch (error) {
      // Browsers throw for `ws:` URLs on HTTPS pages.
      ended({ why: 'failed', code: 1006, reason: String(error) });
    }
  }

  /** Only the dialer passes `ended`, which reconnects after the link fails. */
  #link(socket: Socket, ended?: (ending: Ending) => void): void {
    if (!this.#start) return;
    const { handler, own, secret } = this.#start;
    const { cluster, id, instance } = own;
    this.#linkCount += 1;
    const key = `websocket:${this.#linkCount}`;
    const link: Link = new Link({
      socket,
      own: { cluster, id, instance },
      secret,
      isDialer: ended !== undefined,
      connect: ended && (() => this.#connect()),
      timer: (callback, delayMs) => this.timer(callback, delayMs),
      events: {
        up: (greeting) => {
          this.#hasReportedOutage = false;
          handler.linkUp(key, { id: greeting.id, cost: COST, route: 'WebSocket' });
          this.#discovered();
        },
        message: (bytes) => handler.message(key, bytes),
        down: (ending) => {
          this.#links.delete(key);
          if (link.isUp) handler.linkDown(key, ending.why);
          if (ended) ended(ending);
          else if (ending.code === CLOSE.unauthenticated) this.#reportAuthFailure();
        },
      },
    });
    this.#links.set(key, link);
  }

  /**
   * Evicts the oldest inbound socket that is still in its handshake. Otherwise, idle
   * unauthenticated clients could lock out all members.
   */
  #makeRoom(): boolean {
    const [key, link] = [...this.#links].find(([, { isUp, isDialer }]) => !isUp && !isDialer) ?? [];
    if (!key) return false;
    this.#links.delete(key);
    void link?.close(CLOSE.full, 'full');
    return true;
  }

  #reportAuthFailure(): void {
    if (this.#hasReportedAuthFailure) return;
    this.#hasReportedAuthFailure = true;
    const message =
      'websocket(): rejected a peer that failed authentication. Check that all members use the same secret and cluster name.';
    this.#start?.handler.fault('peer-unauthenticated', message);
  }

  #reportOutage({ code, reason }: Ending): void {
    if (this.#hasReportedOutage || code === CLOSE.done) return;
    this.#hasReportedOutage = true;
    const fault =
      code >= 4000 && code !== CLOSE.silent ? 'websocket-refused' : 'websocket-unreachable';
    const why = reason === '' ? code : `${code}, ${reason}`;
    const url = this.#options.url?.replaceAll(' ', '%20');
    const message = `websocket(): cannot connect to ${url} (${why}). Retrying.`;
    this.#start?.handler.fault(fault, redactUrls(message));
  }

  #discovered(): void {
    if (this.#hasDiscovered || this.#end.signal.aborted) return;
    this.#hasDiscovered = true;
    this.#start?.handler.discovery(0);
  }
}

interface Start {
  readonly handler: TransportHandler;
  readonly own: TransportStartOptions;
  readonly secret?: SharedSecret;
}

const SOCKET: Rule = {
  expected: 'a WebSocket with send, close, addEventListener',
  isMet: (socket) => hasMethods(socket, 'send', 'close', 'addEventListener'),
};
/** Twice the cost of a direct link, so that direct links are preferred. */
const COST = 2;
/** Gives members time to reconnect to a restarted listener before it concludes that it is alone. */
const LISTEN_MS = 1000;
/** A link that lasts this long resets the backoff. */
const SETTLED_MS = 30_000;
