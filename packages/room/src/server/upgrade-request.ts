import { formatValue } from '@doyen/core/internal';
import {
  isLoopback,
  isOriginAllowed,
  PROXY_HEADERS,
  trustedHeaders,
} from '@doyen/core/internal/network';
import { type Origins, roomIdOf } from '@doyen/core/websocket';
import type { RoomRequest, ServerErrorCode } from './types.ts';

/** A WebSocket request, as the platform has received it. */
export interface UpgradeRequest {
  /** The host and port that the client has asked for. */
  readonly host: string;
  readonly address: string;
  readonly headers: Headers;
}

/** The part of the argument of `authorize` that is known before the visitor sends its ticket. */
export type Client = Omit<RoomRequest, 'token' | 'cluster'>;

/** Checks a request against the `origins` option (D31). */
export function applyOriginPolicy(
  roomId: string,
  { host, address, headers }: UpgradeRequest,
  origins?: Origins,
) {
  const origin = headers.get('origin') ?? undefined;
  const client: Client = {
    roomId,
    origin,
    address,
    headers: trustedHeaders(headers, host, origins),
  };

  // In development, the page and the server have different ports, so a local server accepts any
  // local origin by default. A public server behind a proxy can also see a loopback `Host` header,
  // so a request with a proxy's headers does not count as local.
  const isLocal = isLoopback(`http://${host}`) && !PROXY_HEADERS.some((name) => headers.has(name));
  const isExempt = !origins && isLocal && isLoopback(origin ?? '');
  return { client, isOriginAllowed: isExempt || isOriginAllowed({ origin, host }, origins) };
}

/** Tells the operator why a page was refused. Usually, a proxy or a missing option is the cause. */
export function originError({ host, headers }: UpgradeRequest, origins?: Origins) {
  const reason = origins
    ? 'which is not listed. If the page is yours, add its origin to the origins option.'
    : `because the request's Host header is ${formatValue(host)}. If the page is yours, add its origin to the origins option, or make your proxy pass on that header with its port (in nginx: proxy_set_header Host $http_host).`;
  const message = `Refused a page from ${formatValue(headers.get('origin'))}, ${reason}`;
  return Object.assign(new Error(message), { code: REFUSED_ORIGIN });
}

export const REFUSED_ORIGIN: ServerErrorCode = 'refused-origin';

/**
 * Returns the room's name if its id is derived from that name alone. For a private room, it returns
 * `undefined`: anyone can create one with any name, so the application must not rely on the name.
 */
export function publicNameOf(roomId: string, cluster: string): string | undefined {
  return roomIdOf(cluster) === roomId ? cluster : undefined;
}
