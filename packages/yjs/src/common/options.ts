import type { DoyenNode } from '@doyen/core';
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

/** @throws TypeError or RangeError if an option is unknown or invalid. */
export function checkOptions(options: ProviderOptions): void {
  const given: Partial<Record<string, unknown>> = { ...options };
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(RULES, name))
      throw new TypeError(
        `doyenProvider(): unknown option "${name}". Valid options: ${Object.keys(RULES).join(', ')}.`,
      );
  }
  for (const [name, [expectation, isMet]] of Object.entries(RULES)) {
    const value = given[name];
    if (isMet(value) || (value === undefined && !REQUIRED.has(name))) continue;
    const ErrorClass = typeof value === 'string' ? RangeError : TypeError;
    throw new ErrorClass(
      `doyenProvider(): ${name} must be ${expectation}, got ${formatValue(value)}`,
    );
  }
}

type Rule = readonly [expectation: string, isMet: (value: unknown) => boolean];

const isFunction = (value: unknown): boolean => typeof value === 'function';

const RULES: Readonly<Record<keyof ProviderOptions, Rule>> = {
  node: ['a node', (value) => isFunction((value as Partial<DoyenNode> | null)?.channel)],
  room: ['1 to 100 bytes of UTF-8 without control characters', isRoom],
  url: ['an address with ws: or wss: and no query', isAddress],
  connect: ['true or false', (value) => typeof value === 'boolean'],
  awareness: ['an Awareness', (value) => isFunction((value as Partial<Awareness>)?.getStates)],
  params: ['an object of strings, or a function', (value) => isFunction(value) || isParams(value)],
  fallback: ['true or false', (value) => typeof value === 'boolean'],
  WebSocket: ['a class', isFunction],
};

const REQUIRED: ReadonlySet<string> = new Set(['node', 'room']);

function isRoom(value: unknown): boolean {
  if (typeof value !== 'string' || value === '' || /[\p{Cc}\p{Cs}]/u.test(value)) return false;
  return new TextEncoder().encode(value).length <= MAX_ROOM_BYTES;
}

function isAddress(value: unknown): boolean {
  return typeof value === 'string' && /^wss?:[^?#]*$/i.test(value) && URL.canParse(value);
}

export function isParams(value: unknown): value is Params {
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).every((text) => typeof text === 'string');
}

/** A value for an error message. */
export function formatValue(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'object' && value !== null) return 'an object';
  return String(value).slice(0, 64);
}

/** Leaves space for the prefix within a channel name's 128 bytes. */
const MAX_ROOM_BYTES = 100;
