import * as v from 'valibot';
import { parseJson, read } from './schema.ts';

/** WebSocket subprotocol of this protocol version. */
export const SUBPROTOCOL = 'doyen.signal.v1';

/**
 * The heartbeat frame. It is a fixed string so that a hibernating server can answer it
 * automatically.
 */
export const PING = '{"type":"ping"}';
/** The response to {@link PING}. */
export const PONG = '{"type":"pong"}';

/** The URL parameter in which a client may send a `hello` that has no credentials (S12b). */
export const HELLO_PARAMETER = 'hello';

/** The maximum size of a signal's `data`, in UTF-8 bytes. */
export const MAX_DATA_BYTES = 12 * 1024;
/** The maximum size of `meta`, in UTF-8 bytes. */
export const MAX_META_BYTES = 1024;
/** Small enough for a `hello` to fit in one frame. */
export const MAX_TOKEN_LENGTH = 8 * 1024;
const MAX_ID_LENGTH = 64;
const MAX_REF_LENGTH = 64;
// Keeps a malicious server from exhausting a client's memory.
export const MAX_VIEW_PEERS = 1024;
const MAX_ICE_SERVERS = 32;

/** The longest that a client waits between attempts while the server does not answer (S22e). */
export const MAX_OUTAGE_RETRY_MS = 2_000;
/** How long clients may take to return after a server starts (S30) or a socket is lost (S30b). */
export const WARMUP_MS = MAX_OUTAGE_RETRY_MS + 500;

/** The server refuses a `renew` that follows the socket's previous one sooner than this (S32). */
export const MIN_RENEWAL_INTERVAL_MS = 4_000;

/** The longest that a server delays a rejection, unless it sets `maxAuthDelayMs`. */
export const MAX_AUTH_DELAY_MS = 25_000;

/** Close codes of the protocol. */
export const CLOSE = Object.freeze({
  bye: 1000,
  goingAway: 1001,
  binary: 1003,
  policy: 1008,
  tooBig: 1009,
  restart: 1012,
  overloaded: 1013,
  malformed: 4400,
  unauthorized: 4401,
  timeout: 4408,
  replaced: 4409,
  rateLimited: 4429,
  roomFull: 4503,
});

/** Close codes after which the client does not reconnect. */
export const NON_RETRYABLE: ReadonlySet<number> = new Set([
  CLOSE.binary,
  CLOSE.policy,
  CLOSE.malformed,
  CLOSE.unauthorized,
  CLOSE.replaced,
]);

/** All values of {@link ErrorCode}. */
export const ERROR_CODES = [
  'bad_message',
  'unsupported',
  'no_such_peer',
  'rate_limited',
  'too_large',
  'unauthorized',
  'room_full',
] as const;

/**
 * Why the server rejected a message.
 *
 * - `bad_message`: it was malformed or out of order. Fix the client; repeats close the socket.
 * - `unsupported`: its type is unknown. Upgrade the server.
 * - `no_such_peer`: the recipient is away or not in the room. Wait for `back` or `joined`.
 * - `rate_limited`: the sender is too fast, or the recipient or broker too slow. Retry after
 * `retryMs`.
 * - `too_large`: `data` or `meta` exceeds its size limit. Send less.
 * - `unauthorized`: the client was denied, was removed or has not joined yet. Check its token.
 * - `room_full`: the room is at capacity. The client retries; raise `limits.maxRoomPeers` if
 * needed.
 */
export type ErrorCode = (typeof ERROR_CODES)[number];

/**
 * Checks whether a string is a valid room id.
 *
 * @param text - The string to check.
 * @returns `true` if it consists of 22 to 64 base64url characters.
 */

/** A peer id, resume token or instance id. */
export const id = v.pipe(v.string(), v.maxLength(MAX_ID_LENGTH), v.nonEmpty());
export const meta = v.pipe(v.string(), v.maxBytes(MAX_META_BYTES));
export const ref = v.pipe(v.string(), v.maxLength(MAX_REF_LENGTH));

/** A STUN or TURN server, in the format that `RTCPeerConnection` accepts. */
export interface IceServer {
  readonly urls: string | readonly string[];
  readonly username?: string;
  readonly credential?: string;
}
// Applications may pass `undefined` credentials, which JSON and RTCPeerConnection treat as absent.
const iceServer = v.object({
  urls: v.union([v.string(), v.array(v.string())]),
  username: v.optional(v.string()),
  credential: v.optional(v.string()),
}) as v.GenericSchema<unknown, IceServer>;
export const iceServers = v.pipe(v.array(iceServer), v.maxLength(MAX_ICE_SERVERS), v.readonly());
/** Whether `value` is a list of STUN and TURN servers. */
export const isIceServers = (value: unknown): value is readonly IceServer[] =>
  read(iceServers, value) !== undefined;

/** The ICE servers for one client. Empty if the server has no source for them. */
export interface IceGrant {
  readonly iceServers?: readonly IceServer[];
  /** The source failed, so the list is incomplete and the client should ask again. */
  readonly hasIceFailed?: true;
}
export const iceGrant = {
  iceServers: v.exactOptional(iceServers),
  hasIceFailed: v.exactOptional(v.literal(true)),
};

const peerInfo = v.object({
  peer: id,
  meta: v.exactOptional(meta),
  away: v.exactOptional(v.literal(true)),
});
/** A peer in the room. `away` is set while it is disconnected but can still resume. */
export type PeerInfo = Readonly<v.InferOutput<typeof peerInfo>>;
const peers = v.pipe(v.array(peerInfo), v.maxLength(MAX_VIEW_PEERS), v.readonly());

const leftReason = v.picklist(['bye', 'removed', 'timeout', 'replaced']);
/** Why a peer left its room. */
export type LeftReason = v.InferOutput<typeof leftReason>;

const limits = v.object({
  maxMessageBytes: v.number(),
  maxRoomPeers: v.exactOptional(v.number()),
  messagesPerSec: v.exactOptional(v.number()),
  bytesPerSec: v.exactOptional(v.number()),
});

const serverMessage = v.variant('type', [
  v.object({
    type: v.literal('welcome'),
    features: v.pipe(v.array(v.string()), v.readonly()),
    heartbeatMs: v.number(),
    limits,
    hasHello: v.exactOptional(v.literal(true)),
  }),
  v.object({
    type: v.literal('ready'),
    peer: id,
    resume: id,
    peers,
    seq: v.number(),
    ...iceGrant,
    warmupMs: v.exactOptional(v.number()),
  }),
  v.object({ type: v.literal('renewed'), ...iceGrant }),
  v.object({ type: v.literal('peers'), peers, seq: v.number() }),
  v.object({ type: v.literal('joined'), peer: id, seq: v.number(), meta: v.exactOptional(meta) }),
  v.object({ type: v.literal('away'), peer: id, seq: v.number() }),
  v.object({ type: v.literal('back'), peer: id, seq: v.number() }),
  v.object({ type: v.literal('left'), peer: id, reason: leftReason, seq: v.number() }),
  v.object({ type: v.literal('signal'), from: id, data: v.string() }),
  v.object({
    type: v.literal('error'),
    code: v.picklist(ERROR_CODES),
    ref: v.exactOptional(ref),
    retryMs: v.exactOptional(v.number()),
  }),
  v.object({ type: v.literal('draining'), spreadMs: v.number() }),
  v.object({ type: v.literal('ping') }),
  v.object({ type: v.literal('pong') }),
]);

/** Any message from the server to a client. Clients ignore unknown types and fields. */
export type ServerMessage = Readonly<v.InferOutput<typeof serverMessage>>;

/** Parses a server message. Returns `undefined` for unknown or invalid input and never throws. */
export const parseServerMessage = (json: string): ServerMessage | undefined =>
  read(serverMessage, parseJson(json));
