import * as v from 'valibot';
import { parseJson, read } from './schema.ts';

/** WebSocket subprotocol of this protocol version. */
export const SUBPROTOCOL = 'doyen.signal.v1';

/** The two liveness frames are byte-identical literals, so that a sleeping host can answer them. */
export const PING = '{"type":"ping"}';
/** Answer to {@link PING}. */
export const PONG = '{"type":"pong"}';

/** Bytes of UTF-8 that the `data` of one signal may have. */
export const MAX_DATA_BYTES = 12 * 1024;
/** Bytes of UTF-8 that `meta` may have. */
export const MAX_META_BYTES = 1024;
/** Length that a token may have: a `hello` with it still has to fit a frame. */
export const MAX_TOKEN_LENGTH = 8 * 1024;
const MAX_ID_LENGTH = 64;
const MAX_REF_LENGTH = 64;
// No room is as large. A hostile server could otherwise fill the memory of a client.
export const MAX_VIEW_PEERS = 1024;
const MAX_ICE_SERVERS = 32;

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

/** Codes after which connecting again cannot help. */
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

/** Why the server refused one message. */
export type ErrorCode = (typeof ERROR_CODES)[number];

/** Length of a text in bytes of UTF-8, in which all sizes here are measured. */
export const byteLength = (text: string): number => new TextEncoder().encode(text).length;

/** Whether a text can name a room: 22 to 64 characters of base64url. */
export const isRoomId = (text: string): boolean => /^[A-Za-z0-9_-]{22,64}$/.test(text);

/** Names a peer, a token or an instance. */
export const id = v.pipe(v.string(), v.maxLength(MAX_ID_LENGTH), v.nonEmpty());
export const meta = v.pipe(v.string(), v.maxBytes(MAX_META_BYTES));
export const ref = v.pipe(v.string(), v.maxLength(MAX_REF_LENGTH));

/** One STUN or TURN server, as RTCPeerConnection takes it. */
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
/** Whether `value` is a list of STUN and TURN servers. @internal Shared with `@doyen/webrtc`. */
export const isIceServers = (value: unknown): value is readonly IceServer[] =>
  read(iceServers, value) !== undefined;

const peerInfo = v.object({
  peer: id,
  meta: v.exactOptional(meta),
  away: v.exactOptional(v.literal(true)),
});
/** A peer as the room sees it. `away`: its socket was lost and it may still come back. */
export type PeerInfo = Readonly<v.InferOutput<typeof peerInfo>>;
const peers = v.pipe(v.array(peerInfo), v.maxLength(MAX_VIEW_PEERS), v.readonly());

const leftReason = v.picklist(['bye', 'timeout', 'replaced']);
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
  }),
  v.object({
    type: v.literal('ready'),
    peer: id,
    resume: id,
    peers,
    seq: v.number(),
    iceServers: v.exactOptional(iceServers),
  }),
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

/** Everything that a server may send. Clients ignore types and fields that they do not know. */
export type ServerMessage = Readonly<v.InferOutput<typeof serverMessage>>;

/** Reads what a server sent; `undefined` for what this version does not know. Never throws. */
export const parseServerMessage = (json: string): ServerMessage | undefined =>
  read(serverMessage, parseJson(json));
