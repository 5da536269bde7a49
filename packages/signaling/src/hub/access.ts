import {
  FUNCTION,
  formatValue,
  isFunction,
  isObject,
  type Rules,
} from '../protocol/option-check.ts';
import { type IceServer, iceServers, isIceServers } from '../protocol/protocol.ts';
import { read } from '../protocol/schema.ts';
import { isOrigins, type Origins } from './gate.ts';
import type { LogEvent, Verdict } from './hub.ts';
import type { SignalingLimits } from './limits.ts';
import { type Permission, readPermission } from './permission.ts';

/** What a host of signaling knows of a client that asks to enter a room. */
export interface AuthorizeRequest {
  readonly room: string;
  /** The token that the client has sent. */
  readonly token: string | undefined;
  /** Origin of the page, `undefined` outside browsers. */
  readonly origin: string | undefined;
  readonly address: string;
}

/** What failed: one of the application's hooks, the server (it could accept no sockets), or the backplane. */
export type ErrorSource = 'authorize' | 'iceServers' | 'address' | 'log' | 'server' | 'backplane';

/** Options by which an application decides who may enter a room, the same for every host. */
export interface AccessOptions {
  /**
   * Decides whether a client may enter a room; if this throws, a new client is refused permanently, while
   * one that is reconnecting or renewing its permission retries with backoff. With this option
   * clients without an `Origin` need a token. Without it every client that knows a room id may enter.
   */
  readonly authorize?: (
    request: AuthorizeRequest,
  ) => boolean | Permission | Promise<boolean | Permission>;
  /** Pages that may connect. @defaultValue pages of the host under which the server is reached */
  readonly origins?: Origins;
  /** Overrides of `DEFAULT_LIMITS`. */
  readonly limits?: Partial<SignalingLimits>;
  /** STUN and TURN servers for each client that enters, or a function that makes them anew each time. */
  readonly iceServers?:
    | readonly IceServer[]
    | ((request: AuthorizeRequest) => readonly IceServer[] | Promise<readonly IceServer[]>);
  /** Called when a client comes, goes, or is turned away. @defaultValue nothing is logged */
  readonly log?: (event: LogEvent) => unknown;
  /**
   * Called when a hook throws, when the host can accept no sockets, and when the backplane fails (for
   * that once a minute at most).
   *
   * @defaultValue console.error
   */
  readonly onError?: (error: unknown, where: ErrorSource) => void;
}

export const ACCESS: Rules<AccessOptions> = {
  authorize: FUNCTION,
  origins: ['string', "'*' or an array of 'https://host[:port]'", isOrigins],
  // `resolveLimits` checks each limit.
  limits: ['object', 'an object', isObject],
  iceServers: [
    'array',
    'an array of { urls } or a function',
    (servers) => isFunction(servers) || isIceServers(servers),
  ],
  log: FUNCTION,
  onError: FUNCTION,
};

/** Asks the application whether a client may enter, and which ICE servers it gets. */
export async function judge(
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
      throw new TypeError(`iceServers must give an array of { urls }, got ${formatValue(given)}`);
    return servers;
  } catch (error) {
    // A client without ICE servers still reaches the peers of its own network, so it may enter.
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

/** The address that the application names for a request, or else the one that the host has `seen`. */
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

/** Hands an event to the application's log a moment later, since `log` may call the server. */
export async function note(options: AccessOptions, event: LogEvent): Promise<void> {
  if (options.log === undefined) return;
  await undefined;
  try {
    await options.log(event);
  } catch (error) {
    report(options, error, 'log');
  }
}

/** Tells the application that one of its hooks, the server or the backplane has failed. */
export function report({ onError }: AccessOptions, error: unknown, where: ErrorSource): void {
  if (onError !== undefined) onError(error, where);
  else console.error(`doyen-signaling: ${where} failed:`, error);
}
