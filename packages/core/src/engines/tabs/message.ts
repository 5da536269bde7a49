import type { Member } from '../../base/member.ts';

/** A tab as it describes itself to the others. */
export type TabRecord = Omit<Member, 'link'>;

/** A tab's announcement, sent to every peer whenever its content changes. */
export interface HereMessage {
  readonly type: 'here';
  readonly record: TabRecord;
  /** The highest epoch that the sender knows. */
  readonly epoch: number;
  /** Whether it leads, in that epoch. */
  readonly leads: boolean;
  /** The sender's `hangTimeoutMs` option. */
  readonly hangTimeoutMs: number;
  /** The sender's URL path. Only `inspect()` uses it, so it is checked there. */
  readonly page?: unknown;
}

/** An application or service message. */
export interface DataMessage {
  readonly type: 'data';
  readonly channel: string;
  /** The sender's term, or 0 for an unstamped message. */
  readonly epoch: number;
  /** Bytes on application channels, any cloneable value for services. */
  readonly data: unknown;
}

/** The protocol between two tabs. */
export type Message =
  | HereMessage
  | DataMessage
  /** Acknowledges this many more bytes of data. */
  | { readonly type: 'ack'; readonly bytes: number }
  /** Answered with `pong` and the same `at`. */
  | { readonly type: 'ping' | 'pong'; readonly at: number }
  /** The leader sends this to every tab twice a second, even between calls. */
  | { readonly type: 'heartbeat' }
  /**
   * `bye`: the sender is leaving. `take` starts a handover to the receiver, and `keep` cancels it.
   */
  | { readonly type: 'bye' | 'take' | 'keep' };

/** One sample of each kind: a message must have the same fields, of the same types. */
const SAMPLES = new Map<unknown, object>(
  Object.entries<object>({
    here: {
      record: {
        id: '',
        instance: '',
        incarnation: 0,
        startedAt: 0,
        status: '',
        visibility: '',
        candidate: true,
      },
      epoch: 0,
      leads: true,
      hangTimeoutMs: 0,
    },
    data: { channel: '', epoch: 0, data: {} },
    ack: { bytes: 0 },
    ping: { at: 0 },
    pong: { at: 0 },
    heartbeat: {},
    bye: {},
    take: {},
    keep: {},
  } satisfies Record<Message['type'], object>),
);

/** Other code of the same origin may have put anything on the channel. */
export function isMessage(value: unknown): value is Message {
  const sample = SAMPLES.get(Object(value).type);
  return sample !== undefined && isLike(value, sample);
}

/** Whether a value has all fields of the sample, with the same types. Never throws. */
function isLike(value: unknown, sample: object): boolean {
  return Object.entries(sample).every(([key, part]) => {
    const field = Object(value)[key];
    return typeof field === typeof part && (typeof part !== 'object' || isLike(field, part));
  });
}
