/**
 * The Yjs provider for Hocuspocus servers.
 *
 * @packageDocumentation
 */
import { checkRequired, type Rules } from '@doyen/core/internal';
import type * as Y from 'yjs';
import { PROVIDER_RULES, type ProviderOptions } from './common/options.ts';
import { type DoyenProvider, openProvider } from './provider.ts';
import { hocuspocusEndpoint } from './upstream/hocuspocus-channel.ts';

/** Options for {@link hocuspocusProvider}. */
export interface HocuspocusOptions
  extends Pick<ProviderOptions, 'node' | 'connect' | 'awareness' | 'WebSocket'> {
  /** The document name, 1 to 100 bytes. The server's hooks receive it as `documentName`. */
  readonly room: string;
  /** The `ws:` or `wss:` URL of a Hocuspocus server, without a query string. */
  readonly url: string;
  /**
   * The token for the server's `onAuthenticate` hook. The leader calls a function before every
   * connection attempt and whenever the server requests a token, so it should return one that is
   * valid now. It is never sent to other members.
   *
   * @defaultValue an empty string
   */
  readonly token?: string | (() => string | Promise<string>);
}

/**
 * Syncs a Yjs document with every member that opens the same room, and with a Hocuspocus server.
 * Only the leader connects, and the documents that one page leads share a socket.
 *
 * @param doc - The document to sync.
 * @param options - The node, the document name and the server settings.
 * @returns The same kind of provider as `doyenProvider()`. It is already connecting unless `connect`
 * is `false`. If the server rejects the token, it emits a `refused` fault on every member.
 * @throws TypeError or RangeError if an argument is invalid or another provider on this node is
 * connected to the room.
 * @throws `DoyenError` `unsupported` if there is no `WebSocket` class, or `left` if the node has left.
 * @example
 * const provider = hocuspocusProvider(doc, { node, room: 'notes', url: 'wss://sync.example', token });
 * await provider.whenSynced();
 */
export function hocuspocusProvider(doc: Y.Doc, options: HocuspocusOptions): DoyenProvider {
  const caller = 'hocuspocusProvider()';
  checkRequired(RULES, options, ['node', 'room', 'url'], caller);
  const { url, room, token = '', WebSocket = globalThis.WebSocket } = options;
  const endpoint = hocuspocusEndpoint({ url, room, token, WebSocket });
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
