import { ANYTHING, checkOptions, FUNCTION, integer, type Rules } from '../../base/validation.ts';
import { checkSecret } from '../secret.ts';
import type { SocketClass } from './socket.ts';

/** Options for `websocket()`. */
export interface WebSocketOptions {
  /**
   * The `ws:` or `wss:` URL of a listening member. The node reconnects automatically. If omitted,
   * the node only listens.
   */
  readonly url?: string;
  /**
   * A secret from `createSecret()`, which both ends must prove they know. It protects only the
   * handshake: a TLS-terminating proxy can read and forge messages. An explicit `undefined` throws;
   * omit the option for an open cluster.
   */
  readonly secret?: string;
  /** Subprotocols that this node offers when it dials, such as a token. The server must accept one. */
  readonly protocols?: string | readonly string[];
  /** The maximum number of sockets, including those still in the handshake. @defaultValue 256 */
  readonly maxLinks?: number;
  /** The WebSocket class. Required to dial on Node 20. @defaultValue `globalThis.WebSocket` */
  readonly WebSocket?: SocketClass;
}

export type CheckedOptions = WebSocketOptions & Required<Pick<WebSocketOptions, 'maxLinks'>>;

/** Applies defaults. @throws TypeError or RangeError if an option is unknown or invalid. */
export function resolveOptions(options: WebSocketOptions): CheckedOptions {
  checkOptions(RULES, options, 'websocket()');
  if ('secret' in options) checkSecret(options.secret, 'websocket()');
  return { ...options, maxLinks: options.maxLinks ?? MAX_LINKS };
}

const RULES: Rules<WebSocketOptions> = {
  url: { type: 'string', expected: 'a ws: or wss: URL', isMet: isAddress },
  secret: ANYTHING,
  protocols: {
    type: 'string',
    expected: 'a string, or an array of strings',
    isMet: (value) => [value].flat().every((protocol) => typeof protocol === 'string'),
  },
  maxLinks: /* @__PURE__ */ integer(1),
  WebSocket: FUNCTION,
};

function isAddress(value: unknown): boolean {
  try {
    return typeof value === 'string' && /^wss?:$/.test(new URL(value).protocol);
  } catch {
    // The error for the option quotes the value that is not a URL.
    return false;
  }
}

/** Relaying becomes the bottleneck well before this many sockets. */
const MAX_LINKS = 256;
