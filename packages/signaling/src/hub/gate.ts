import { isRoomId } from '@doyen/core/internal';
import { HELLO_PARAMETER } from '../protocol/protocol.ts';

/** Extracts the room id from `{path}/rooms/{room}`, or returns `undefined`. */
export function roomOf(pathname: string, path: string): string | undefined {
  const prefix = `${path}/rooms/`;
  const room = pathname.startsWith(prefix) ? pathname.slice(prefix.length) : '';
  return isRoomId(room) ? room : undefined;
}

/** Returns a Node request's raw path, without the query string. */
export const pathOf = ({ url = '/' }: { readonly url?: string | undefined }): string =>
  url.split('?', 1)[0] ?? '/';

/** Returns the `hello` parameter of a request's URL, which may be relative. */
export function earlyHelloOf({
  url = '',
}: {
  readonly url?: string | undefined;
}): string | undefined {
  const query = /\?(.*)/.exec(url)?.[1];
  return new URLSearchParams(query).get(HELLO_PARAMETER) ?? undefined;
}

/**
 * Normalizes an address for rate limiting. IPv6 addresses are reduced to their /64 prefix, which
 * one user typically controls. IPv4-mapped addresses become IPv4, and any port is removed.
 */
export function addressKey(address: string): string {
  const text = address.replace(/^\[|[%\]].*$/g, '');
  const [, ipv4] = /(?:^|:)(\d+\.\d+\.\d+\.\d+)(?::\d+)?$/.exec(text) ?? [];
  if (ipv4 !== undefined) return ipv4;
  if (!text.includes(':')) return text;
  const [head = '', tail] = text.split('::', 2);
  const groups = head === '' ? [] : head.split(':');
  const tailGroups = tail === undefined || tail === '' ? [] : tail.split(':');
  while (tail !== undefined && groups.length + tailGroups.length < 8) groups.push('0');
  return `${[...groups, ...tailGroups].slice(0, 4).join(':')}::/64`;
}
