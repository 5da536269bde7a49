import {
  checkOptions,
  FUNCTION,
  isFunction,
  isText,
  type Rules,
} from '../protocol/option-check.ts';
import { byteLength, isRoomId, MAX_META_BYTES } from '../protocol/protocol.ts';
import { type ClientOptions, SignalingClient } from './client.ts';

/** Options of `connectSignaling()`. */
export interface SignalingOptions extends ClientOptions {
  /** Its abort closes the client. */
  readonly signal?: AbortSignal;
}

const RULES: Rules<SignalingOptions> = {
  url: [
    'string',
    'a ws: or wss: address',
    (url) => isText(url) && URL.canParse(url) && /^wss?:/i.test(url),
  ],
  room: ['string', '22 to 64 characters of base64url', (room) => isText(room) && isRoomId(room)],
  meta: ['string', 'a string', isText],
  token: FUNCTION,
  WebSocket: ['function', 'a WebSocket class', isFunction],
  random: FUNCTION,
  signal: [
    'AbortSignal',
    'an AbortSignal',
    (signal) => isFunction(Object(signal).addEventListener),
  ],
};

/**
 * Enters a room and stays in it. Returns at once; an unreachable server is retried until `close()`.
 *
 * @throws TypeError that names an option that is unknown or wrong, or when there is no WebSocket;
 * RangeError when `meta` is longer than 1 KiB.
 */
export function connectSignaling(options: SignalingOptions): SignalingClient {
  checkOptions(RULES, options, ['url', 'room'], 'connectSignaling()');
  const metaBytes = byteLength(options.meta ?? '');
  if (metaBytes > MAX_META_BYTES)
    throw new RangeError(`meta must be at most ${MAX_META_BYTES} bytes, got ${metaBytes}`);
  if (!options.WebSocket && !globalThis.WebSocket)
    throw new TypeError('WebSocket must be given: this platform has none of its own');
  const client = new SignalingClient(options);
  if (options.signal) closeOnAbort(client, options.signal);
  return client;
}

function closeOnAbort(client: SignalingClient, signal: AbortSignal): void {
  const close = () => client.close();
  signal.addEventListener('abort', close);
  client.addEventListener('statechange', () => {
    if (client.state === 'closed' || client.state === 'failed')
      signal.removeEventListener('abort', close);
  });
  if (signal.aborted) close();
}
