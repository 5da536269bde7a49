import type { Member } from '../base/member.ts';

/** A tab as it describes itself to the others. */
export type TabRecord = Omit<Member, 'link'>;

/** A tab sends this to each other one whenever something in it changes. */
export interface HereMessage {
  readonly type: 'here';
  readonly record: TabRecord;
  /** The highest epoch that the sender knows. */
  readonly epoch: number;
  /** Whether it leads, in that epoch. */
  readonly leads: boolean;
  /** The sender's `hangTimeoutMs` option. */
  readonly hangTimeoutMs: number;
}

/** A message of the application, or of a service. */
export interface DataMessage {
  readonly type: 'data';
  readonly channel: string;
  /** Of the sender's term; 0 when it was not sent in one. */
  readonly epoch: number;
  /** Bytes on channels of the application, any value otherwise. */
  readonly data: unknown;
}

/** What two tabs tell each other. */
export type Message =
  | HereMessage
  | DataMessage
  /** So many more bytes of data have arrived. */
  | { readonly type: 'ack'; readonly bytes: number }
  /** Answered with `pong` and the same `at`. */
  | { readonly type: 'ping' | 'pong'; readonly at: number }
  /** A busy leader sends this unasked, because pings may be queued behind its work. */
  | { readonly type: 'heartbeat' }
  /** `bye`: the sender leaves. `take`: it hands the lead over to the receiver; `keep`: not any more. */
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
