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
  /** The node returned by `join()`. Every member that needs the document must open the room. */
  readonly node: DoyenNode;
  /** The document name, 1 to 100 bytes. It is appended to the URL path, as in y-websocket. */
  readonly room: string;
  /**
   * The `ws:` or `wss:` URL of a y-websocket server, without a query string. If omitted, members
   * sync only with each other.
   */
  readonly url?: string;
  /** Whether to connect immediately instead of waiting for `connect()`. @defaultValue true */
  readonly connect?: boolean;
  /** Holds cursors and user names. @defaultValue a new instance, destroyed with the provider */
  readonly awareness?: Awareness;
  /**
   * Query parameters of the connection, such as a token. The leader calls a function before every
   * connection attempt, so it should return a token that is valid now.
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

function isServerUrl(value: unknown): boolean {
  return isWebSocketUrl(value) && !/[?#]/.test(value);
}

export function isParams(value: unknown): value is Params {
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).every((text) => typeof text === 'string');
}
