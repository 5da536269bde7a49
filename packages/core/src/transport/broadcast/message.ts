import { isAnything, isBoolean, messageGuard } from '../../base/schema.ts';

/** Announces a node on the cluster-wide channel. */
export interface HereMessage {
  readonly type: 'here';
  readonly seat: string;
  /** Whether the sender holds its seat's lock. */
  readonly isHeld: boolean;
  /** The seat being answered. If absent, every receiver should reply. */
  readonly to: string | undefined;
}

/** A message on a link's channel. */
export type LinkMessage =
  | OpenMessage
  /** `to` is the receiver's attempt, which the link compares with its own. */
  | (StreamMessage & { readonly to?: unknown })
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

/** Byte counts and offsets start when the link comes up, and include an overhead per payload. */
export type StreamMessage =
  | PayloadMessage
  /** The cumulative number of bytes received. */
  | { readonly type: 'ack'; readonly bytes: number }
  /** Like `ack`, but the payloads after these bytes were lost, and must be sent again. */
  | { readonly type: 'resend'; readonly bytes: number }
  /** The cumulative number of bytes sent. */
  | { readonly type: 'sent'; readonly bytes: number };

export interface PayloadMessage {
  readonly type: 'payload';
  /** How many bytes were sent before this payload. */
  readonly offset: number;
  /** How many bytes the sender has received. This makes up for an `ack` that was lost. */
  readonly ack: number;
  readonly bytes: Uint8Array;
}

/** Any same-origin script can post to the channel. */
export const isHere = messageGuard<HereMessage>({
  here: { seat: isName, isHeld: isBoolean, to: (to) => to === undefined || isName(to) },
});

const BYTE_COUNT = { to: isAnything, bytes: Number.isSafeInteger };

export const isLinkMessage = messageGuard<LinkMessage>({
  open: { attempt: isName, id: isName, isHeld: isBoolean, isUp: isBoolean },
  payload: {
    to: isAnything,
    offset: Number.isSafeInteger,
    ack: Number.isSafeInteger,
    bytes: (bytes) => bytes instanceof Uint8Array,
  },
  ack: BYTE_COUNT,
  resend: BYTE_COUNT,
  sent: BYTE_COUNT,
  close: {},
  drained: { attempt: isName },
});

/** IDs and instances are at most 128 bytes, and a seat adds a number to an instance. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && value.length <= MAX_NAME_LENGTH;
}

const MAX_NAME_LENGTH = 160;
