import type { IncomingMessage } from 'node:http';
import { type Backplane, NAMESPACE } from '../cluster/backplane.ts';
import { ACCESS, type AccessOptions } from '../hub/access.ts';
import {
  checkOptions,
  FUNCTION,
  formatValue,
  hasMethods,
  isText,
  type Rule,
  type Rules,
  withMethods,
} from '../protocol/option-check.ts';

/** Options of `createSignalingServer`. */
export interface SignalingServerOptions extends AccessOptions {
  /** Path below which rooms are found. @defaultValue '/v1' */
  readonly path?: string;
  /**
   * Network address of a client, on which its limits are counted. Behind a proxy this must come from
   * the proxy's header, else all users count as one. @defaultValue the socket's address
   */
  readonly address?: (request: IncomingMessage) => string;
  /**
   * Shares the rooms with all instances that have the same broker and namespace: `redisBackplane()`,
   * `natsBackplane()`, or your own. @defaultValue none: this server holds all of its rooms
   */
  readonly backplane?: Backplane;
}

/** Where a server of its own listens. */
export interface ListenOptions {
  /** @defaultValue 0, any free one */
  readonly port?: number;
  /** @defaultValue '127.0.0.1' */
  readonly host?: string;
}

/** How to stop. */
export interface CloseOptions {
  /** Time in ms over which clients come back. @defaultValue 1 ms a socket, from 1 s to 30 s */
  readonly spreadMs?: number;
  /**
   * Time in ms before that, in which the server takes no new sockets and `/readyz` says so. It ends early when no
   * socket is left. @defaultValue 0
   */
  readonly waitMs?: number;
}

const SERVER: Rules<SignalingServerOptions> = {
  ...ACCESS,
  path: [
    'string',
    "'/segment' without a trailing slash",
    (path) => isText(path) && /^(\/[A-Za-z0-9._~-]+)*$/.test(path),
  ],
  address: FUNCTION,
  backplane: withMethods('publish', 'subscribe'),
};

const LISTEN: Rules<ListenOptions> = {
  port: ['number', '0 to 65535', (port) => isWhole(port, 65_535)],
  host: ['string', 'a host name or an address', (host) => isText(host) && host !== ''],
};

const DURATION: Rule = [
  'number',
  '0 or more milliseconds',
  // A longer timer would ring at once.
  (ms) => isWhole(ms, 2 ** 31 - 1),
];

const CLOSING: Rules<CloseOptions> = { spreadMs: DURATION, waitMs: DURATION };

/** @throws TypeError or RangeError naming the option. */
export function checkServerOptions(given: SignalingServerOptions): void {
  checkOptions(SERVER, given, [], 'createSignalingServer()');
  const [, expectation, isNamespace] = NAMESPACE;
  const { backplane } = given;
  // The client of a broker also has the methods of a backplane, but they take other arguments.
  if (backplane !== undefined && !isNamespace(backplane.namespace))
    throw new TypeError(
      `backplane.namespace must be ${expectation}, got ${formatValue(backplane.namespace)}: for a client of a broker call redisBackplane() or natsBackplane()`,
    );
}

/** @throws TypeError or RangeError naming the option. */
export const checkListenOptions = (given: unknown): void =>
  checkOptions(LISTEN, given, [], 'server.listen()');

/** @throws TypeError or RangeError naming the option. */
export const checkCloseOptions = (given: unknown): void =>
  checkOptions(CLOSING, given, [], 'server.close()');

/** @throws TypeError for anything but an http server. */
export function checkHttpServer(server: unknown): void {
  // An application of Express has `on` and `listen` like an http server, but no `address`.
  const methods = ['on', 'off', 'listenerCount', 'address'];
  if (hasMethods(server, methods)) return;
  throw new TypeError(`server must be an http server, got ${formatValue(server)}`);
}

const isWhole = (value: unknown, max: number): boolean =>
  Number.isSafeInteger(value) && Number(value) >= 0 && Number(value) <= max;
