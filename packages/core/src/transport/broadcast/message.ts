/** Announces a node on the cluster-wide channel. */
export interface HereMessage {
  readonly type: 'here';
  readonly seat: string;
  /** Whether the sender holds its seat's lock. */
  readonly isHeld: boolean;
  /** The seat being answered. If absent, every receiver should reply. */
  readonly to: string | undefined;
}

/** A control message on a link's channel. Payloads are sent as bare byte arrays. */
export type LinkMessage =
  | OpenMessage
  /** The cumulative number of bytes received. */
  | { readonly type: 'ack'; readonly bytes: number }
  /** The sender's final message. */
  | { readonly type: 'close' }
  /** A marker that a node sends to itself. It arrives after all earlier messages from the peer. */
  | { readonly type: 'drained'; readonly attempt: string };

export interface OpenMessage {
  readonly type: 'open';
  /** Identifies the sender's connection attempt. */
  readonly attempt: string;
  readonly id: string;
  readonly isHeld: boolean;
  /** The sender has already received an `open`, so no reply is needed. */
  readonly isUp: boolean;
}

/** Returns `null` for unrecognized data, since any same-origin script can post to the channel. */
export function parseHere(data: unknown): HereMessage | null {
  const { type, seat, isHeld, to } = fieldsOf(data);
  if (type !== 'here' || !isName(seat) || typeof isHeld !== 'boolean') return null;
  return to === undefined || isName(to) ? { type, seat, isHeld, to } : null;
}

export function parseLinkMessage(data: unknown): LinkMessage | null {
  const { type, attempt, id, isHeld, isUp, bytes } = fieldsOf(data);
  if (type === 'close') return { type };
  if (type === 'ack') return Number.isSafeInteger(bytes) ? { type, bytes: Number(bytes) } : null;
  if (!isName(attempt)) return null;
  if (type === 'drained') return { type, attempt };
  if (type !== 'open' || !isName(id)) return null;
  return { type, attempt, id, isHeld: isHeld === true, isUp: isUp === true };
}

function fieldsOf(data: unknown): Readonly<Record<string, unknown>> {
  return typeof data === 'object' && data !== null ? (data as Record<string, unknown>) : {};
}

/** IDs and instances are at most 128 bytes, and a seat adds a number to an instance. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && value.length <= MAX_NAME_LENGTH;
}

const MAX_NAME_LENGTH = 160;
