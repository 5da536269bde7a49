import { DoyenError } from '../../base/error.ts';
import { checkValue, hasMethods, type Rule } from '../../base/validation.ts';
import { Backoff } from '../../platform/backoff.ts';
import { blobWorker, WorkerTimer } from '../../platform/worker-timer.ts';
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

/** The transport that `websocket()` makes. */
export interface WebSocketTransport extends Transport {
  /**
   * Makes a link of a socket that the application's server has accepted. The node at its other end becomes
   * a member, so the application checks first who that is, and from which origin.
   *
   * A socket that comes before `join()` waits for it. One that comes after the node has left is closed.
   * @throws TypeError when it is no WebSocket with the events of the web platform.
   */
  accept(socket: Socket): void;
}

/**
 * Links members over WebSockets where they have no WebRTC: edge workers, Deno, Bun, and browsers whose
 * network blocks it. One member listens, and the others dial it. It relays between members that have no
 * other link to each other.
 *
 * Throws `TypeError` or `RangeError` naming the option. The transport's `start` throws `DoyenError`
 * with code `unsupported` when it is to dial and there is no `WebSocket`.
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
  /** Cancels the timer after which this node dials again, or ends its wait for others to dial. */
  #cancelNext: () => void = () => undefined;
  #hasDiscovered = false;
  /** The application has been told of the present outage. */
  #isAway = false;
  /** The application has been told that a node without the secret has dialled. */
  #hasRefused = false;

  constructor(options: CheckedOptions) {
    this.#options = options;
    this.#timers = new WorkerTimer(blobWorker, (why) =>
      this.#start?.handler.fault('no-worker-timers', why),
    );
  }

  start(handler: TransportHandler, own: TransportStartOptions): void {
    const { url, WebSocket = globalThis.WebSocket } = this.#options;
    if (url !== undefined && !WebSocket) {
      const remedy = 'give one as option WebSocket, in Node from ws';
      throw new DoyenError('unsupported', `There is no WebSocket here: ${remedy}.`);
    }
    if (own.signal.aborted || this.#end.signal.aborted) return;
    own.signal.addEventListener('abort', () => void this.close(), { signal: this.#end.signal });
    const { secret } = this.#options;
    if (secret === undefined) return this.#begin({ handler, own });
    declareSecret(secret, own.instance, this.#end.signal);
    // Members without a secret do not load the code for it.
    import('../proof.ts').then(
      ({ SharedSecret }) => this.#begin({ handler, own, secret: new SharedSecret(secret) }),
      (error) =>
        handler.fault('secret-unavailable', `The code for secrets did not load (${error}).`),
    );
  }

  #begin(start: Start): void {
    if (this.#end.signal.aborted) return;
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
    const dialledAt = performance.now();
    const ended = (ending: Ending): void => {
      if (this.#end.signal.aborted) return;
      const isSettled = performance.now() - dialledAt > SETTLED_MS;
      if (isSettled || ending.isHalfOpen) this.#backoff.reset();
      this.#tellOfOutage(ending);
      this.#cancelNext = this.timer(() => this.#dial(), this.#backoff.nextDelayMs());
    };
    try {
      this.#link(this.#connect(), ended);
    } catch (error) {
      // A browser refuses `ws:` addresses to a page that came over https.
      ended({ why: 'failed', code: 1006, reason: String(error) });
    }
  }

  /** Only an end that dials gives `ended`, to dial again when the link is lost or does not come up. */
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
      hasDialled: ended !== undefined,
      connect: ended && (() => this.#connect()),
      timer: (callback, delayMs) => this.timer(callback, delayMs),
      events: {
        up: (greeting) => {
          this.#isAway = false;
          handler.linkUp(key, { id: greeting.id, cost: COST });
          this.#discovered();
        },
        message: (bytes) => handler.message(key, bytes),
        down: (ending) => {
          this.#links.delete(key);
          if (link.isUp) handler.linkDown(key, ending.why);
          if (ended) ended(ending);
          else if (ending.code === CLOSE.unproved) this.#refused();
        },
      },
    });
    this.#links.set(key, link);
  }

  /**
   * Closes the oldest socket that has come and is no link yet, if there is one: else strangers who say nothing could
   * keep all members out.
   */
  #makeRoom(): boolean {
    const [key, link] =
      [...this.#links].find(([, { isUp, hasDialled }]) => !isUp && !hasDialled) ?? [];
    if (!key) return false;
    this.#links.delete(key);
    void link?.close(CLOSE.full, 'full');
    return true;
  }

  #refused(): void {
    if (this.#hasRefused) return;
    this.#hasRefused = true;
    const message = 'a socket came from a node that has not proved the secret; it was closed';
    this.#start?.handler.fault('peer-unauthenticated', message);
  }

  #tellOfOutage({ code, reason }: Ending): void {
    if (this.#isAway || code === CLOSE.done) return;
    this.#isAway = true;
    const fault =
      code >= 4000 && code !== CLOSE.silent ? 'websocket-refused' : 'websocket-unreachable';
    const why = reason === '' ? code : `${code}, ${reason}`;
    const message = `no link to ${this.#options.url} (${why}); it is dialled again`;
    this.#start?.handler.fault(fault, message);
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

const SOCKET: Rule = [
  'WebSocket',
  'a WebSocket with send, close, addEventListener',
  (socket) => hasMethods(socket, 'send', 'close', 'addEventListener'),
];
/** Twice that of a direct link, which members therefore prefer where they have one. */
const COST = 2;
/** A node that listens was perhaps restarted: its members have so long to dial again before it is alone. */
const LISTEN_MS = 1000;
/** After a link that stood so long this node dials again soon, as after a first failure. */
const SETTLED_MS = 30_000;
