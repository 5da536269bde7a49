// What the signaling server and a room's server on Node have in common.
import {
  checkOptions,
  formatValue,
  hasMethods,
  type Rule,
  type Rules,
} from '../base/validation.ts';

/** Options for `listen()`. */
export interface ListenOptions {
  /** @defaultValue 0, which picks a free port */
  readonly port?: number;
  /** @defaultValue '127.0.0.1' */
  readonly host?: string;
}

/** Any of these shows that a request has come through a proxy. */
export const PROXY_HEADERS: readonly string[] = ['x-forwarded-for', 'x-real-ip', 'forwarded'];

/** The rule for the `path` option. */
export const BASE_PATH: Rule = {
  type: 'string',
  expected: "'/segment' without a trailing slash",
  isMet: (path) => typeof path === 'string' && /^(\/[A-Za-z0-9._~-]+)*$/.test(path),
};

const LISTEN: Rules<ListenOptions> = {
  port: {
    type: 'number',
    expected: '0 to 65535',
    isMet: (port) => Number.isInteger(port) && Number(port) >= 0 && Number(port) <= 65_535,
  },
  host: {
    type: 'string',
    expected: 'a host name or an address',
    isMet: (host) => typeof host === 'string' && host !== '',
  },
};

/** @throws TypeError or RangeError naming the option. */
export function checkListenOptions(given: unknown): void {
  checkOptions(LISTEN, given, 'server.listen()');
}

/** @throws TypeError if `server` is not an HTTP server. */
export function checkHttpServer(server: unknown): void {
  // An Express app has `on` and `listen` like an HTTP server, but no `address`.
  if (hasMethods(server, 'on', 'off', 'listenerCount', 'address')) return;
  throw new TypeError(`server.attach(): server must be an HTTP server, got ${formatValue(server)}`);
}
