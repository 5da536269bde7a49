import { formatValue } from '@doyen/core/internal';
import { MAX_AUTH_DELAY_MS } from '../protocol/protocol.ts';

/**
 * The resource limits of a server. Numbers in parentheses are the close codes for exceeding them.
 */
export interface SignalingLimits {
  /** Maximum frame size in UTF-8 bytes (1009). */
  readonly maxMessageBytes: number;
  /** Time allowed for a valid `hello` (4408), and then again for `authorize` to return (1013). */
  readonly helloTimeoutMs: number;
  /** How often clients are asked to ping. */
  readonly heartbeatMs: number;
  /** How long a socket may be silent before it is closed (1001) and its member becomes `away`. */
  readonly idleTimeoutMs: number;
  /** How long an `away` member can resume with the same id. */
  readonly resumeWindowMs: number;
  /**
   * Maximum members per room, including those that are `away` (4503, after a `room_full` error).
   */
  readonly maxRoomPeers: number;
  /** Sustained message rate per socket. Excess messages are dropped with `rate_limited`. */
  readonly messagesPerSec: number;
  /** Message burst per socket. Overdrawing it by the same amount closes the socket (4429). */
  readonly messagesBurst: number;
  /** Sustained byte rate per socket. */
  readonly bytesPerSec: number;
  /** Byte burst per socket. Overdrawing it by the same amount closes the socket (4429). */
  readonly bytesBurst: number;
  /** The number of malformed messages that closes a socket (4400). */
  readonly maxBadMessages: number;
  /** New sockets per minute for each address or user, and also the burst size (4429). */
  readonly joinsPerIpPerMin: number;
  /** Maximum open sockets for each address or user (4429). */
  readonly maxSocketsPerIp: number;
  /** Maximum open sockets in total (1013). */
  readonly maxSockets: number;
  /** Maximum number of rooms (1013). */
  readonly maxRooms: number;
  /** Maximum sockets that have not joined a room yet (1013). */
  readonly maxPendingHello: number;
  /** Maximum bytes buffered for a slow reader (1013). */
  readonly maxBufferedBytes: number;
  /** Response delay after an address's first authorization failure. Doubles with each failure. */
  readonly authDelayMs: number;
  /** The upper bound for that delay. */
  readonly maxAuthDelayMs: number;
}

/** The default server limits. */
export const DEFAULT_LIMITS: SignalingLimits = Object.freeze({
  // A data-channel description is a few kB.
  maxMessageBytes: 16 * 1024,
  helloTimeoutMs: 5_000,
  // Proxies cut idle sockets after 60 to 100 s.
  heartbeatMs: 25_000,
  idleTimeoutMs: 60_000,
  // Long enough for a page reload or a network change.
  resumeWindowMs: 30_000,
  // A full mesh of 64 has 2,016 links.
  maxRoomPeers: 64,
  messagesPerSec: 50,
  // A client joining a full room sends a burst of up to eight messages to each member.
  messagesBurst: 8 * 64,
  bytesPerSec: 64 * 1024,
  bytesBurst: 1024 * 1024,
  maxBadMessages: 3,
  // A school has one address: three classes can each open a room and a job, and reload a few times.
  joinsPerIpPerMin: 1_024,
  maxSocketsPerIp: 256,
  // About 0.8 GB, at 40 kB per socket including TLS and kernel buffers.
  maxSockets: 20_000,
  maxRooms: 20_000,
  maxPendingHello: 1_000,
  maxBufferedBytes: 256 * 1024,
  authDelayMs: 100,
  maxAuthDelayMs: MAX_AUTH_DELAY_MS,
});

const isLimit = (name: string): name is keyof SignalingLimits =>
  Object.hasOwn(DEFAULT_LIMITS, name);

/**
 * Validates limits and fills in the defaults.
 *
 * @param given - Overrides. Unless set, `messagesBurst` scales with `maxRoomPeers`.
 * @returns The complete, frozen limits.
 * @throws `TypeError` if a limit is unknown or not a number.
 * @throws `RangeError` if a limit is not a positive integer, or `idleTimeoutMs` does not exceed
 * `heartbeatMs`.
 */
export function resolveLimits(given: Partial<SignalingLimits> = {}): SignalingLimits {
  const maxPeers = given.maxRoomPeers ?? DEFAULT_LIMITS.maxRoomPeers;
  const limits: Record<string, number> = { ...DEFAULT_LIMITS, messagesBurst: 8 * maxPeers };

  for (const [name, value] of Object.entries(given)) {
    if (!isLimit(name)) {
      throw new TypeError(
        `unknown option "limits.${name}". Valid limits: ${Object.keys(DEFAULT_LIMITS).join(', ')}.`,
      );
    }
    if (value === undefined) continue;
    if (typeof value !== 'number') {
      throw new TypeError(`limits.${name} must be a number, got ${formatValue(value)}`);
    }
    if (!Number.isSafeInteger(value) || value < 1) {
      throw new RangeError(`limits.${name} must be a positive integer, got ${value}`);
    }
    limits[name] = value;
  }

  const resolved = limits as unknown as SignalingLimits;
  if (resolved.idleTimeoutMs <= resolved.heartbeatMs) {
    throw new RangeError(
      `limits.idleTimeoutMs must be more than heartbeatMs (${resolved.heartbeatMs}), got ${resolved.idleTimeoutMs}`,
    );
  }
  return Object.freeze(resolved);
}
