import { byteLength } from '@doyen/core/internal';
import { MAX_TOKEN_LENGTH } from '../protocol/protocol.ts';
import type { WebSocketConstructor } from './socket.ts';

/** Connection settings for a room. */
export interface ClientOptions {
  /** Base address such as `wss://host/v1`; `/rooms/{room}` is appended. */
  readonly url: string;
  /** The room id: 22 to 64 base64url characters, usually from `roomIdOf()`. */
  readonly room: string;
  /** An opaque string of up to 1 KiB that is shared with the other peers in the room. */
  readonly meta?: string;
  /** Returns an access token. Called before every connection attempt. */
  readonly token?: (() => Promise<string> | string) | undefined;
  /** @defaultValue globalThis.WebSocket */
  readonly WebSocket?: WebSocketConstructor | undefined;
  /** Uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number;
}

export function addressOf({ url, room }: ClientOptions): URL {
  const base = new URL(url);
  base.pathname = `${base.pathname.replace(/\/+$/, '')}/rooms/${room}`;
  base.hash = '';
  return base;
}

export async function readToken(options: ClientOptions): Promise<string | undefined> {
  // Deferred, so that the application can add listeners after the constructor returns.
  const token = await Promise.resolve().then(() => options.token?.());
  const isText = typeof token === 'string';
  if (token === undefined || (isText && byteLength(token) <= MAX_TOKEN_LENGTH)) return token;
  throw new TypeError(
    `token must be at most ${MAX_TOKEN_LENGTH} bytes, got ${isText ? 'more' : token}`,
  );
}
