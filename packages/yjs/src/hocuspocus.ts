/**
 * The Yjs provider for Hocuspocus servers.
 *
 * @packageDocumentation
 */
import { checkRequired, type Rules } from '@doyen/core/internal';
import type * as Y from 'yjs';
import { checkUser, PROVIDER_RULES, type ProviderOptions } from './common/options.ts';
import { type DoyenProvider, openProvider } from './provider.ts';
import { hocuspocusEndpoint } from './upstream/hocuspocus-channel.ts';

/** Options for {@link hocuspocusProvider}. */
export interface HocuspocusOptions
  extends Pick<ProviderOptions, 'user' | 'node' | 'connect' | 'awareness' | 'WebSocket'> {
  /** The document name, 1 to 100 bytes. The server's hooks receive it as `documentName`. */
  readonly room: string;
  /** The `ws:` or `wss:` URL of a Hocuspocus server, without a query string. */
  readonly url: string;
  /**
   * The token for the server's `onAuthenticate` hook. The leader calls a function before every
   * connection attempt and whenever the server requests a token, so it should return one that is
   * valid now. It is never sent to other members. Requires `user` or `node`.
   *
   * @defaultValue an empty string
   */
  readonly token?: string | (() => string | Promise<string>);
}

/**
 * Syncs a Yjs document with a Hocuspocus server, in place of `HocuspocusProvider`. The tabs that have the
 * document open elect a leader, and only that tab connects. The documents that one page leads for the
 * same `user` share a socket.
 *
 * @param doc - The document to sync.
 * @param options - The server, the document name and the login.
 * @returns The same kind of provider as `doyenProvider()`. It is connecting unless `connect` is `false`.
 * If the server rejects the token, it emits a `refused` fault on every member.
 * @throws TypeError or RangeError if an argument is invalid, if `token` comes without `user` or `node`,
 * or if another provider with the same `node` is connected to the room.
 * @throws `DoyenError` `unsupported` if `node` is omitted outside a browser or there is no `WebSocket`
 * class, or `left` if `node` has left.
 * @example
 * const provider = hocuspocusProvider(doc, { url: 'wss://sync.example', room: 'notes', token, user });
 * await provider.whenSynced();
 */
export function hocuspocusProvider(doc: Y.Doc, options: HocuspocusOptions): DoyenProvider {
  const caller = 'hocuspocusProvider()';
  checkRequired(RULES, options, ['room', 'url'], caller);
  checkUser(options, 'token', caller);
  const { url, room, user, token = '', WebSocket = globalThis.WebSocket } = options;
  const endpoint = hocuspocusEndpoint({ url, room, user, token, WebSocket });
  return openProvider(doc, options, { endpoint, caller });
}

const { params: _params, fallback: _fallback, ...COMMON_RULES } = PROVIDER_RULES;
const RULES: Rules<HocuspocusOptions> = {
  ...COMMON_RULES,
  token: {
    expected: 'a string or a function',
    isMet: (value) => typeof value === 'string' || typeof value === 'function',
  },
};
