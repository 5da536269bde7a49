// Replaces `WebSocket` and the demo's own requests with a link to server-worker.ts. The library and
// the code that the pages list therefore run unchanged on a static host.
import type { Frame } from '../../backend/backend.d.ts';
import { getLink, type Send } from './link.ts';
import { ABNORMAL_CLOSURE, type ServerMessage } from './protocol.ts';

/** The demo addresses its servers by a path alone, whereas the site's files have full URLs. */
const SERVER_PATH = /^\/(feed|sync)\//;
/** The close code of `close()` without an argument (RFC 6455, 7.4.1). */
const NO_STATUS = 1005;

const STATES = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const;

/** The parts of the WebSocket API that the demo's clients use. Binary data is an ArrayBuffer. */
class StandInSocket extends EventTarget {
  readonly bufferedAmount = 0;
  readonly protocol = '';
  readyState: number = STATES.CONNECTING;
  onopen?: (event: Event) => void;
  onmessage?: (event: Event) => void;
  onerror?: (event: Event) => void;
  onclose?: (event: Event) => void;
  #send: Send | undefined;

  constructor(url: string | URL) {
    super();
    for (const type of ['open', 'message', 'error', 'close'] as const) {
      this.addEventListener(type, (event) => this[`on${type}`]?.(event));
    }
    void this.#connect(new URL(url, location.href).href);
  }

  send(frame: Frame): void {
    if (this.readyState === STATES.OPEN) this.#send?.({ type: 'frame', frame });
  }

  close(code = NO_STATUS): void {
    if (this.readyState >= STATES.CLOSING) return;
    this.readyState = STATES.CLOSING;

    // The server confirms with a `close` of its own, unless it has yet to hear of this socket.
    if (this.#send) this.#send({ type: 'close', code });
    else setTimeout(() => this.#onClose(ABNORMAL_CLOSURE));
  }

  async #connect(url: string): Promise<void> {
    const link = await getLink();
    if (this.readyState !== STATES.CONNECTING) return;

    this.#send = link.openStream((message) => this.#onMessage(message));
    this.#send({ type: 'connect', url });
  }

  #onMessage(message: ServerMessage): void {
    if (message.type === 'close') {
      this.#onClose(message.code, message.reason);
    } else if (message.type === 'open' && this.readyState === STATES.CONNECTING) {
      this.readyState = STATES.OPEN;
      this.dispatchEvent(new Event('open'));
    } else if (message.type === 'frame' && this.readyState === STATES.OPEN) {
      const { frame } = message;
      const data = typeof frame === 'string' ? frame : frame.slice().buffer;
      this.dispatchEvent(new MessageEvent('message', { data }));
    }
  }

  #onClose(code: number, reason = ''): void {
    this.readyState = STATES.CLOSED;

    const wasClean = code !== ABNORMAL_CLOSURE;
    if (!wasClean) this.dispatchEvent(new Event('error'));
    this.dispatchEvent(new CloseEvent('close', { code, reason, wasClean }));
  }
}

// Clients read these constants from the class, or from a socket.
Object.assign(StandInSocket, STATES);
Object.assign(StandInSocket.prototype, STATES);

const realFetch = globalThis.fetch;

function standInFetch(input: RequestInfo | URL, options?: RequestInit): Promise<Response> {
  if (typeof input !== 'string' || !SERVER_PATH.test(input)) return realFetch(input, options);
  const { method, url, signal } = new Request(input, options);

  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => reject(signal.reason));

    const onMessage = (message: ServerMessage) => {
      if (message.type === 'response') {
        const [status, body = null] = message.reply;
        resolve(new Response(JSON.stringify(body), { status }));
      } else {
        reject(new TypeError(`Cannot fetch ${url}: the server's worker has ended.`));
      }
    };

    // A request that timed out while there was no server must not take effect later.
    getLink().then((link) => {
      if (!signal.aborted) link.openStream(onMessage)({ type: 'request', method, url });
    }, reject);
  });
}

Object.assign(globalThis, { WebSocket: StandInSocket, fetch: standInFetch });
