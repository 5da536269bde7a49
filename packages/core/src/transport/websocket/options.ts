import { ANYTHING, checkOptions, FUNCTION, integer, type Rules } from '../../base/validation.ts';
import { checkSecret } from '../secret.ts';
import type { SocketClass } from './socket.ts';

/** Options of `websocket()`. */
export interface WebSocketOptions {
  /**
   * `ws:` or `wss:` address of a member that listens. This node dials it, and dials again when the link is
   * lost. Without an address this node only listens.
   */
  readonly url?: string;
  /**
   * Keeps the cluster to members that know this text, which `createSecret()` makes: a socket becomes a link
   * only after both ends have proved it. It protects only the handshake: a TLS-terminating proxy can read and
   * forge messages. An explicit `undefined` throws; omit the option for an open cluster.
   */
  readonly secret?: string;
  /** Subprotocols that this node offers when it dials, such as a token. The server must accept one. */
  readonly protocols?: string | readonly string[];
  /** Most sockets at a time, also those whose other end has not greeted yet. @defaultValue 256 */
  readonly maxLinks?: number;
  /** The class by which this node dials. @defaultValue that of the platform; Node 20 has none */
  readonly WebSocket?: SocketClass;
}

export type CheckedOptions = WebSocketOptions & Required<Pick<WebSocketOptions, 'maxLinks'>>;

/** Fills in the defaults. @throws TypeError or RangeError that names the option. */
export function resolveOptions(options: WebSocketOptions): CheckedOptions {
  checkOptions(RULES, options, 'websocket()');
  if ('secret' in options) checkSecret(options.secret, 'websocket()');
  return { ...options, maxLinks: options.maxLinks ?? MAX_LINKS };
}

const RULES: Rules<WebSocketOptions> = {
  url: ['string', 'an address with ws: or wss:', isAddress],
  secret: ANYTHING,
  protocols: [
    'string',
    'a string, or an array of strings',
    (value) => [value].flat().every((protocol) => typeof protocol === 'string'),
  ],
  maxLinks: /* @__PURE__ */ integer(1),
  WebSocket: FUNCTION,
};

function isAddress(value: unknown): boolean {
  try {
    return typeof value === 'string' && /^wss?:$/.test(new URL(value).protocol);
  } catch {
    return false;
  }
}

/** A member that relays for so many others is slow already, long before its sockets run out. */
const MAX_LINKS = 256;
