import {
  byteLength,
  checkRequired,
  FUNCTION,
  isWebSocketUrl,
  type Rules,
  SIGNAL,
  TEXT,
} from '@doyen/core/internal';
import { isRoomId } from '@doyen/core/internal/network';
import { MAX_META_BYTES } from '../protocol/protocol.ts';
import { SignalingClient } from './client.ts';
import type { ClientOptions } from './options.ts';

/** Options for {@link connectSignaling}. */
export interface SignalingOptions extends ClientOptions {
  /** Closes the client when aborted. */
  readonly signal?: AbortSignal;
}

const RULES: Rules<SignalingOptions> = {
  url: {
    type: 'string',
    expected: 'a ws: or wss: address',
    isMet: isWebSocketUrl,
  },
  room: {
    type: 'string',
    expected: '22 to 64 characters of base64url',
    isMet: (room) => typeof room === 'string' && isRoomId(room),
  },
  meta: TEXT,
  token: FUNCTION,
  WebSocket: { type: 'function', expected: 'a WebSocket class' },
  random: FUNCTION,
  signal: SIGNAL,
};

/**
 * Joins a signaling room and keeps reconnecting until the client is closed.
 *
 * A client that reconnects within 30 s keeps its id. All ids change when the server restarts, so
 * read `peers` again on every `ready` event.
 *
 * @param options - The server URL, the room id and optional credentials.
 * @returns A client that is still connecting. It fires `ready` once it is in the room.
 * @throws `TypeError` or `RangeError` if an option is unknown or invalid.
 * @example
 * const client = connectSignaling({ url: 'wss://signal.example/v1', room: roomIdOf('orders') });
 * client.addEventListener('joined', ({ peer }) => client.send(peer, 'hello'));
 */
export function connectSignaling(options: SignalingOptions): SignalingClient {
  checkRequired(RULES, options, ['url', 'room'], 'connectSignaling()');
  const metaBytes = byteLength(options.meta ?? '');
  if (metaBytes > MAX_META_BYTES) {
    throw new RangeError(`meta must be at most ${MAX_META_BYTES} bytes, got ${metaBytes}`);
  }

  const client = new SignalingClient(options);
  if (options.signal) closeOnAbort(client, options.signal);
  return client;
}

function closeOnAbort(client: SignalingClient, signal: AbortSignal): void {
  const close = () => client.close();
  signal.addEventListener('abort', close);
  client.addEventListener('statechange', () => {
    if (client.state === 'closed' || client.state === 'failed') {
      signal.removeEventListener('abort', close);
    }
  });
  if (signal.aborted) close();
}
