import { FUNCTION, formatValue, OBJECT, type Rules } from '@doyen/core/internal';
import { type IceServer, iceServers, isIceServers } from '../protocol/protocol.ts';
import { read } from '../protocol/schema.ts';
import type { Verdict } from './effect.ts';
import type { Origins } from './gate.ts';
import type { SignalingLimits } from './limits.ts';
import type { LogEvent } from './log-event.ts';
import { type Permission, readPermission } from './permission.ts';

/** Describes a client that is asking to join a room. */
export interface AuthorizeRequest {
  readonly room: string;
  /** The token that the client has sent. */
  readonly token: string | undefined;
  /** The page's origin, or `undefined` for non-browser clients. */
  readonly origin: string | undefined;
  readonly address: string;
}

/**
 * The source of an error passed to `onError`.
 *
 * - `authorize`: the hook threw or returned an invalid value, so the client was not admitted.
 * - `iceServers`: the hook threw or returned an invalid value, so the client got no ICE servers.
 * - `address`: the hook threw, so the socket's own address was used.
 * - `log`: the hook threw, so the event was dropped.
 * - `server`: accepting a connection failed. Check the file descriptor limit.
 * - `backplane`: the broker is failing, so rooms may not be shared. Check the connection to it.
 */
export type ErrorSource = 'authorize' | 'iceServers' | 'address' | 'log' | 'server' | 'backplane';

/** Access control options shared by the Node and Cloudflare servers. */
export interface AccessOptions {
  /**
   * Decides whether a client may join a room. Without it, anyone who knows a room id can join. With
   * it, clients that send no `Origin` header must send a token.
   *
   * If it throws, a new client is rejected permanently, while one that is reconnecting or renewing
   * its permission retries with backoff.
   */
  readonly authorize?: (
    request: AuthorizeRequest,
  ) => boolean | Permission | Promise<boolean | Permission>;
  /** The origins that may connect. @defaultValue the server's own host and port */
  readonly origins?: Origins;
  /** Overrides for `DEFAULT_LIMITS`. */
  readonly limits?: Partial<SignalingLimits>;
  /**
   * STUN and TURN servers to send to clients, or a function that is called for each admitted
   * client.
   */
  readonly iceServers?:
    | readonly IceServer[]
    | ((request: AuthorizeRequest) => readonly IceServer[] | Promise<readonly IceServer[]>);
  /** Called when a client joins, disconnects or is rejected. @defaultValue no logging */
  readonly log?: (event: LogEvent) => unknown;
  /**
   * Called when a hook, the listener or the backplane fails. Backplane errors are reported at most
   * once per minute.
   *
   * @defaultValue console.error
   */
  readonly onError?: (error: unknown, where: ErrorSource) => void;
}

export const ACCESS: Rules<AccessOptions> = {
  authorize: FUNCTION,
  // `checkOrigins` checks each entry.
  origins: {
    type: 'string',
    expected: "'*' or an array of 'https://host[:port]'",
    isMet: (value) => value === '*' || Array.isArray(value),
  },
  // `resolveLimits` checks each limit.
  limits: OBJECT,
  iceServers: {
    expected: 'an array of { urls } or a function',
    isMet: (servers) => typeof servers === 'function' || isIceServers(servers),
  },
  log: FUNCTION,
  onError: FUNCTION,
};

/** Runs the application's `authorize` and `iceServers` hooks for a client. */
export async function authorizeClient(
  options: AccessOptions,
  request: AuthorizeRequest,
  { isReturning } = { isReturning: false },
): Promise<Verdict> {
  let permission: Permission | undefined;
  try {
    permission = await permissionOf(options, request);
  } catch (error) {
    report(options, error, 'authorize');
    if (isReturning) return { isAllowed: false, isRetryable: true };
  }
  if (permission === undefined) return { isAllowed: false };
  const { user, expiresAt } = permission;
  const servers = await iceServersFor(options, request);
  const validMs = expiresAt === undefined ? undefined : expiresAt - Date.now();
  if (validMs !== undefined && validMs <= 0) return { isAllowed: false };
  return {
    isAllowed: true,
    ...(user !== undefined && { user }),
    ...(validMs !== undefined && { validMs }),
    ...(servers && { iceServers: servers }),
  };
}

async function iceServersFor(
  options: AccessOptions,
  request: AuthorizeRequest,
): Promise<readonly IceServer[] | undefined> {
  const { iceServers: source } = options;
  try {
    const given = typeof source === 'function' ? await source(request) : source;
    const servers = read(iceServers, given);
    if (given && !servers)
      throw new TypeError(
        `iceServers() must return an array of { urls }, got ${formatValue(given)}`,
      );
    return servers;
  } catch (error) {
    // Admit the client anyway: it can still reach peers on its own network.
    report(options, error, 'iceServers');
    return undefined;
  }
}

async function permissionOf(
  options: AccessOptions,
  request: AuthorizeRequest,
): Promise<Permission | undefined> {
  const { authorize } = options;
  if (authorize === undefined) return {};
  if (request.origin === undefined && request.token === undefined) return undefined;
  return readPermission(await authorize(request));
}

/** Returns the result of the `address` hook, falling back to `seen`. */
export function addressOf<Request>(
  options: AccessOptions & { readonly address?: (request: Request) => string },
  request: Request,
  seen: string,
): string {
  if (options.address === undefined) return seen;
  try {
    return String(options.address(request));
  } catch (error) {
    report(options, error, 'address');
    return seen;
  }
}

/** Calls the `log` hook in a microtask, because it may call back into the server. */
export async function emitLog(options: AccessOptions, event: LogEvent): Promise<void> {
  if (options.log === undefined) return;
  await undefined;
  try {
    await options.log(event);
  } catch (error) {
    report(options, error, 'log');
  }
}

/** Passes an error to `onError`, or to the console by default. */
export function report({ onError }: AccessOptions, error: unknown, where: ErrorSource): void {
  if (onError !== undefined) onError(error, where);
  else console.error(`doyen-signaling: ${where} failed:`, error);
}
