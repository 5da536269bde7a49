import type { DoyenNode } from '@doyen/core';
import {
  BOOLEAN,
  byteLength,
  hasMethods,
  isName,
  isWebSocketUrl,
  type Rules,
} from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';

/** A `WebSocket` class. */
export type WebSocketConstructor = new (url: string, protocols?: string[]) => object;

/** Options for {@link doyenProvider}. */
export interface ProviderOptions {
  /** The document name, 1 to 100 bytes. It is appended to the URL path, as in y-websocket. */
  readonly room: string;
  /**
   * The `ws:` or `wss:` URL of a y-websocket server, without a query string. If omitted, members
   * sync only with each other.
   */
  readonly url?: string;
  /**
   * The id of the person who is logged in, and not a credential. Tabs share a connection only if it is
   * equal, because all their edits go out under the leader's login. Required with `params` or `token`,
   * unless there is a `node`. Pass it too if the server authenticates with cookies.
   */
  readonly user?: string;
  /**
   * A node from `join()`, to share the connection across devices or to run outside a browser. Every
   * member must open the room, and have the same access to it. Not allowed with `user`.
   * @defaultValue the provider joins this browser's tabs that have the same `url`, `room` and `user`
   */
  readonly node?: DoyenNode;
  /** Whether to connect immediately instead of waiting for `connect()`. @defaultValue true */
  readonly connect?: boolean;
  /** Holds cursors and user names. @defaultValue a new instance, destroyed with the provider */
  readonly awareness?: Awareness;
  /**
   * Query parameters of the connection, such as a token. The leader calls a function before every
   * connection attempt, so it should return a token that is valid now. Requires `user` or `node`.
   */
  readonly params?: Params | (() => Params | Promise<Params>);
  /**
   * Whether a fenced leader connects as a guest instead of stepping down, if it cannot reach the
   * newer leader within 5 s. @defaultValue false
   */
  readonly fallback?: boolean;
  /** The WebSocket class. Required on Node 20. @defaultValue `globalThis.WebSocket` */
  readonly WebSocket?: WebSocketConstructor;
}

type Params = Readonly<Record<string, string>>;

/** Leaves space for the prefix within a channel name's 128 bytes. */
const MAX_ROOM_BYTES = 100;

export const PROVIDER_RULES: Rules<ProviderOptions> = {
  node: { expected: 'a node', isMet: (value) => hasMethods(value, 'channel') },
  room: {
    type: 'string',
    expected: `1 to ${MAX_ROOM_BYTES} bytes of UTF-8 without control characters`,
    isMet: (value) => isName(value) && byteLength(value) <= MAX_ROOM_BYTES,
  },
  url: {
    type: 'string',
    expected: 'a ws: or wss: URL without a query string',
    isMet: isServerUrl,
    isSecret: true,
  },
  user: {
    type: 'string',
    expected: 'a nonempty string',
    isMet: (value) => typeof value === 'string' && value !== '',
  },
  connect: BOOLEAN,
  awareness: { expected: 'an Awareness', isMet: (value) => hasMethods(value, 'getStates') },
  params: {
    expected: 'an object of strings, or a function',
    isMet: (value) => typeof value === 'function' || isParams(value),
    isSecret: true,
  },
  fallback: BOOLEAN,
  WebSocket: { type: 'function', expected: 'a class' },
};

/** Throws unless the options say whose tabs may share the credentials in the option `name`. */
export function checkUser<Name extends string>(
  options: Pick<ProviderOptions, 'node' | 'user'> & { readonly [Key in Name]?: unknown },
  name: Name,
  caller: string,
): void {
  const { node, user } = options;
  if (node && user !== undefined)
    throw new TypeError(
      `${caller}: user cannot be combined with node, whose cluster already decides who shares the connection. Put the user in that cluster's name, or omit node.`,
    );
  if (!node && user === undefined && options[name] !== undefined)
    throw new TypeError(
      `${caller}: ${name} requires user, the id of the person who is logged in. Tabs share one connection, so without it one person's edits could go out under another's login.`,
    );
}

function isServerUrl(value: unknown): boolean {
  return isWebSocketUrl(value) && !/[?#]/.test(value);
}

export function isParams(value: unknown): value is Params {
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).every((text) => typeof text === 'string');
}
