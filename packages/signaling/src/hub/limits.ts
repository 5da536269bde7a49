import { formatValue } from '../protocol/option-check.ts';

/** What one hub lets its sockets do. Every limit has a documented answer when it is reached. */
export interface SignalingLimits {
  /** Largest frame in bytes of UTF-8; a larger one closes the socket with 1009. */
  readonly maxMessageBytes: number;
  /**
   * Time in ms from opening to a valid `hello` (then 4408), and again for `authorize` to answer (then
   * 1013).
   */
  readonly helloTimeoutMs: number;
  /** Interval in ms at which clients are asked to ping. */
  readonly heartbeatMs: number;
  /** Silence in ms after which a socket is closed (1001) and its member is `away`. */
  readonly idleTimeoutMs: number;
  /** Time in ms for which an `away` member may resume under its id. */
  readonly resumeWindowMs: number;
  /** Members of one room, those `away` included; one more is told `room_full` and closed with 4503. */
  readonly maxRoomPeers: number;
  /** Refill of a socket's message bucket; over it a message is dropped with `rate_limited`. */
  readonly messagesPerSec: number;
  /** Size of the message bucket; a debt of the same size closes the socket with 4429. */
  readonly messagesBurst: number;
  /** Refill of a socket's byte bucket, in bytes a second. */
  readonly bytesPerSec: number;
  /** Size of the byte bucket; a debt of the same size closes the socket with 4429. */
  readonly bytesBurst: number;
  /** Malformed messages of one socket: the last one closes it with 4400. */
  readonly maxBadMessages: number;
  /** Sockets that one address, or one user, may open a minute, in bursts of the same size; then 4429. */
  readonly joinsPerIpPerMin: number;
  /** Open sockets of one address, or of one user; then 4429. */
  readonly maxSocketsPerIp: number;
  /** Open sockets of the hub; then 1013. */
  readonly maxSockets: number;
  /** Rooms of the hub; then 1013. */
  readonly maxRooms: number;
  /** Sockets that have not been let into a room yet; then 1013. */
  readonly maxPendingHello: number;
  /** Bytes waiting for a slow reader; then 1013. */
  readonly maxBufferedBytes: number;
  /** Delay in ms of the answer to an address's first refused `hello`; doubles with each further one. */
  readonly authDelayMs: number;
  /** Longest such delay in ms. */
  readonly maxAuthDelayMs: number;
}

/** The limits that hold unless the application gives others. */
export const DEFAULT_LIMITS: SignalingLimits = Object.freeze({
  // A data-channel description is a few kB.
  maxMessageBytes: 16 * 1024,
  helloTimeoutMs: 5_000,
  // Proxies cut idle sockets after 60 to 100 s.
  heartbeatMs: 25_000,
  idleTimeoutMs: 60_000,
  // A client that reloads its page or changes its network is back within this time.
  resumeWindowMs: 30_000,
  // A full mesh of 64 has 2,016 links.
  maxRoomPeers: 64,
  messagesPerSec: 50,
  // An honest client that joins a full room sends up to eight messages to every member at once.
  messagesBurst: 8 * 64,
  bytesPerSec: 64 * 1024,
  bytesBurst: 1024 * 1024,
  maxBadMessages: 3,
  // Many users may share one address behind a NAT.
  joinsPerIpPerMin: 120,
  maxSocketsPerIp: 64,
  // 40 kB a socket with TLS and kernel buffers make 0.8 GB.
  maxSockets: 20_000,
  maxRooms: 20_000,
  maxPendingHello: 1_000,
  maxBufferedBytes: 256 * 1024,
  authDelayMs: 100,
  maxAuthDelayMs: 25_000,
});

const isLimit = (name: string): name is keyof SignalingLimits =>
  Object.hasOwn(DEFAULT_LIMITS, name);

/**
 * Completes and checks limits. `messagesBurst` follows `maxRoomPeers` unless it is given.
 *
 * @throws TypeError for an unknown name or no number, RangeError for anything but a positive safe
 * integer or for an idle timeout that is not longer than the heartbeat.
 */
export function resolveLimits(given: Partial<SignalingLimits> = {}): SignalingLimits {
  const maxPeers = given.maxRoomPeers ?? DEFAULT_LIMITS.maxRoomPeers;
  const limits: Record<string, number> = { ...DEFAULT_LIMITS, messagesBurst: 8 * maxPeers };
  for (const [name, value] of Object.entries(given)) {
    if (!isLimit(name))
      throw new TypeError(
        `unknown option "limits.${name}". Valid limits: ${Object.keys(DEFAULT_LIMITS).join(', ')}.`,
      );
    if (value === undefined) continue;
    if (typeof value !== 'number')
      throw new TypeError(`limits.${name} must be a number, got ${formatValue(value)}`);
    if (!Number.isSafeInteger(value) || value < 1)
      throw new RangeError(`limits.${name} must be a positive integer, got ${value}`);
    limits[name] = value;
  }
  const resolved = limits as unknown as SignalingLimits;
  if (resolved.idleTimeoutMs <= resolved.heartbeatMs)
    throw new RangeError(
      `limits.idleTimeoutMs must be more than heartbeatMs (${resolved.heartbeatMs}), got ${resolved.idleTimeoutMs}`,
    );
  return Object.freeze(resolved);
}
