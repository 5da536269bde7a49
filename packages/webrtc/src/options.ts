import {
  ANYTHING,
  checkRequired,
  checkSecret,
  FUNCTION,
  hasMethods,
  type Rules,
} from '@doyen/core/internal';
import { type IceServer, isIceServers, type WebSocketConstructor } from '@doyen/signaling';

/** An implementation of WebRTC, for platforms that have none of their own. */
export interface RtcImplementation {
  readonly RTCPeerConnection: new (...parameters: never[]) => object;
  readonly RTCSessionDescription: new (...parameters: never[]) => object;
  readonly RTCIceCandidate: new (...parameters: never[]) => object;
}

/** Options of `webrtc()`. */
export interface WebRtcOptions {
  /** Base address of a signaling server, such as `wss://signal.example/v1`. */
  readonly signaling: string;
  /**
   * Keeps the cluster to those who know this text, which `createSecret()` makes. The signaling server then
   * reads no signal, and no peer becomes a member before it has proved that it knows the secret.
   * An explicit `undefined` throws; omit the option for an open cluster.
   * @defaultValue none: everybody who knows the name of the cluster can join
   */
  readonly secret?: string;
  /** Asked for a fresh token before every connection to the signaling server. */
  readonly token?: () => string | Promise<string>;
  /**
   * STUN and TURN servers, or how to get them; asked again for every connection, so that
   * short-lived credentials work. A failure shows as a fault `ice-servers-failed`.
   * @defaultValue what the signaling server offers, else none: links within one network only
   */
  readonly iceServers?:
    | readonly IceServer[]
    | (() => readonly IceServer[] | Promise<readonly IceServer[]>);
  /**
   * Most links at a time. At the limit the transport makes no more and says so once with a fault
   * `links-exhausted`. A browser gives a whole site some 500 connections, closed ones included.
   * @defaultValue 64
   */
  readonly maxLinks?: number;
  /** @defaultValue that of the platform; Node has none */
  readonly rtc?: RtcImplementation;
  /** @defaultValue that of the platform; Node 20 has none */
  readonly WebSocket?: WebSocketConstructor;
}

export type CheckedOptions = WebRtcOptions & { readonly maxLinks: number };

/** As many as a room of the signaling server has peers. */
const MAX_LINKS = 64;

/** Throws `TypeError` or `RangeError` naming the option. */
export function checkOptions(options: WebRtcOptions): CheckedOptions {
  checkRequired(RULES, options, ['signaling'], 'webrtc()');
  if ('secret' in options) checkSecret(options.secret, 'webrtc()');
  return { ...options, maxLinks: options.maxLinks ?? MAX_LINKS };
}

const RTC = ['RTCPeerConnection', 'RTCSessionDescription', 'RTCIceCandidate'];

const RULES: Rules<WebRtcOptions> = {
  signaling: [
    'string',
    'a ws: or wss: address',
    (value) => typeof value === 'string' && URL.canParse(value) && /^wss?:/i.test(value),
  ],
  secret: ANYTHING,
  token: FUNCTION,
  iceServers: [
    'array',
    'an array of { urls } or a function',
    (value) => typeof value === 'function' || isIceServers(value),
  ],
  maxLinks: [
    'number',
    'a positive integer',
    (value) => Number.isSafeInteger(value) && Number(value) > 0,
  ],
  rtc: ['implementation', `{ ${RTC.join(', ')} }`, (value) => hasMethods(value, ...RTC)],
  WebSocket: ['function', 'a class'],
};
