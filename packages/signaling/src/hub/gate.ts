import { isRoomId } from '../protocol/protocol.ts';

/**
 * Pages that may connect: their exact origins, or `'*'` for all. This does not stop clients that send no
 * `Origin`: browsers always send it.
 */
export type Origins = readonly string[] | '*';

/** Whether `value` is `'*'` or a list of origins such as `https://app.example`. */
export function isOrigins(value: unknown): value is Origins {
  if (value === '*') return true;
  const isOrigin = (text: unknown) =>
    typeof text === 'string' && URL.canParse(text) && new URL(text).origin === text;
  return Array.isArray(value) && value.every(isOrigin);
}

/** Whether the page behind a request may connect; without a list, only pages of the same host and port. */
export function isOriginAllowed(
  { origin, host }: { origin?: string | undefined; host?: string | undefined },
  origins: Origins | undefined,
): boolean {
  if (origin === undefined || origins === '*') return true;
  if (origins !== undefined) return origins.includes(origin);
  return URL.canParse(origin) && new URL(origin).host === host?.toLowerCase();
}

/** The room that a path below `path` names, `undefined` when it names none. */
export function roomOf(pathname: string, path: string): string | undefined {
  const prefix = `${path}/rooms/`;
  const room = pathname.startsWith(prefix) ? pathname.slice(prefix.length) : '';
  return isRoomId(room) ? room : undefined;
}

/** The path of a request to Node without its query, not decoded. */
export const pathOf = ({ url = '/' }: { readonly url?: string | undefined }): string =>
  url.split('?', 1)[0] ?? '/';

/**
 * The part of a network address by which clients are counted. An IPv6 user has a whole /64, so only that
 * prefix counts; IPv4 written as IPv6 counts as IPv4. A port behind the address, as some proxies write it,
 * does not count.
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
