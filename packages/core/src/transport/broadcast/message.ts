import { isBoolean, messageGuard } from '../../base/schema.ts';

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

/** Any same-origin script can post to the channel. */
export const isHere = messageGuard<HereMessage>({
  here: { seat: isName, isHeld: isBoolean, to: (to) => to === undefined || isName(to) },
});

export const isLinkMessage = messageGuard<LinkMessage>({
  open: { attempt: isName, id: isName, isHeld: isBoolean, isUp: isBoolean },
  ack: { bytes: Number.isSafeInteger },
  close: {},
  drained: { attempt: isName },
});

/** IDs and instances are at most 128 bytes, and a seat adds a number to an instance. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && value.length <= MAX_NAME_LENGTH;
}

const MAX_NAME_LENGTH = 160;
