import { isRoomId } from '@doyen/core/internal/network';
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
