import type { IncomingMessage } from 'node:http';
import {
  checkOptions,
  FUNCTION,
  formatValue,
  MAX_TIMER_MS,
  type Rule,
  type Rules,
  withMethods,
} from '@doyen/core/internal';
import { BASE_PATH, checkOrigins } from '@doyen/core/internal/network';
import { type Backplane, NAMESPACE } from '../cluster/backplane.ts';
import { ACCESS, type AccessOptions } from '../hub/access.ts';
import { checkTurn } from '../hub/turn.ts';

/** Options for `createSignalingServer()`. */
export interface SignalingServerOptions extends AccessOptions {
  /** The base path for room URLs. @defaultValue '/v1' */
  readonly path?: string;
  /**
   * Returns the client address to rate-limit by. Behind a proxy, return the last entry of
   * `X-Forwarded-For`, or all users will share one limit. If it finds none, the default is used,
   * and `onError` reports that at most once a minute.
   *
   * @defaultValue the socket's remote address
   */
  readonly address?: (request: IncomingMessage) => string | undefined;
  /**
   * Shares rooms with every instance on the same broker and namespace. Pass `redisBackplane()`,
   * `natsBackplane()` or your own implementation.
   *
   * @defaultValue none, for a single instance
   */
  readonly backplane?: Backplane;
}

/** Options for `server.close()`. */
export interface CloseOptions {
  /**
   * The window over which clients reconnect. @defaultValue 1 ms per socket, between 1 s and 30 s
   */
  readonly spreadMs?: number;
  /**
   * How long to drain before closing sockets. Meanwhile, new sockets are rejected and `/readyz`
   * returns 503. Draining ends early once no sockets remain.
   *
   * @defaultValue 0
   */
  readonly waitMs?: number;
}

const SERVER: Rules<SignalingServerOptions> = {
  ...ACCESS,
  path: BASE_PATH,
  address: FUNCTION,
  backplane: withMethods('publish', 'subscribe'),
};

const DURATION: Rule = {
  type: 'number',
  expected: '0 or more milliseconds',
  isMet: (ms) => Number.isSafeInteger(ms) && Number(ms) >= 0 && Number(ms) <= MAX_TIMER_MS,
};

const CLOSING: Rules<CloseOptions> = { spreadMs: DURATION, waitMs: DURATION };

/** @throws TypeError or RangeError naming the option. */
export function checkServerOptions(given: SignalingServerOptions): void {
  checkOptions(SERVER, given, 'createSignalingServer()');
  checkOrigins(given.origins, 'createSignalingServer()');
  checkTurn(given.turn, 'createSignalingServer()');

  const { expected, isMet: isNamespace } = NAMESPACE;
  const { backplane } = given;
  // Catches a raw broker client, whose methods have the same names but different parameters.
  if (backplane !== undefined && !isNamespace(backplane.namespace)) {
    throw new TypeError(
      `backplane.namespace must be ${expected}, got ${formatValue(backplane.namespace)}. Wrap a broker client in redisBackplane() or natsBackplane()`,
    );
  }
}

/** @throws TypeError or RangeError naming the option. */
export const checkCloseOptions = (given: unknown): void =>
  checkOptions(CLOSING, given, 'server.close()');
