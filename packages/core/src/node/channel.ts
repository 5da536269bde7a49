import type { SendResult } from '../base/link.ts';
import { checkValue, formatValue, NAME } from '../base/validation.ts';
import type { Engine, EngineEvent } from './engine.ts';
import {
  type ChannelMessageEvent,
  type DroppedEvent,
  type GapEvent,
  ReportEvent,
  type StaleEvent,
  TypedEventTarget,
} from './event.ts';

/** The channel that carries all calls and `state()` values. */
export const SERVICE_CHANNEL = 'doyen/rpc';
/** The channel that carries all replicated states. */
export const REPLICATION_CHANNEL = 'doyen/replicated';
/** The channel on which a leader says why it cannot hand a job over. */
export const JOB_CHANNEL = 'doyen/job';
/** The channel on which members announce the `version` of their job. */
export const VERSION_CHANNEL = 'doyen/version';
/** The channel that carries a room's presence. */
export const PRESENCE_CHANNEL = 'doyen/presence';
/** The channel that carries the documents of all Yjs providers. */
export const YJS_CHANNEL = 'doyen/yjs';

const RESERVED = [
  SERVICE_CHANNEL,
  REPLICATION_CHANNEL,
  JOB_CHANNEL,
  VERSION_CHANNEL,
  PRESENCE_CHANNEL,
  YJS_CHANNEL,
];

/** Whether a channel belongs to a feature, even on a node that has not added it. */
export function isReserved(channel: string): boolean {
  return RESERVED.includes(channel);
}

/** Events of a {@link Channel}. */
export interface ChannelEventMap {
  /** A message arrived from another member. */
  message: ChannelMessageEvent;
  /** Messages from a member were lost, because their route changed or this page was paused. */
  gap: GapEvent;
  /** A message from an older term was dropped. */
  stale: StaleEvent;
  /** A message was lost because there was no `message` listener yet and the buffer was full. */
  dropped: DroppedEvent;
}

/** The sending side of a named channel. */
export interface ChannelSender {
  readonly name: string;

  /**
   * Sends a message to one member, through a relay if there is no direct link. Delivery is
   * at-most-once, and ordered per sender, receiver and channel.
   *
   * @param memberId - The recipient's `id`.
   * @param data - The payload.
   * @returns `sent`; `queued` if the link is congested and you should slow down; or `dropped` if
   * the member is unknown or unreachable, or the buffer is full.
   * @throws TypeError if `data` is not a `Uint8Array`, or RangeError if it exceeds 16 MiB.
   */
  send(memberId: string, data: Uint8Array): SendResult;

  /**
   * Sends a message to every other member.
   *
   * @param data - The payload.
   * @returns The worst result among the recipients, or `dropped` if there are none, as is the case
   * before `node.ready()` resolves.
   * @throws The same errors as `send()`.
   */
  broadcast(data: Uint8Array): SendResult;
}

/**
 * A named channel for application messages, returned by `node.channel()`.
 *
 * Messages that arrive before the first `message` listener is added are buffered, up to 256 KiB per
 * node, and then delivered in order.
 */
export class Channel extends TypedEventTarget<ChannelEventMap> implements ChannelSender {
  readonly name: string;
  send: ChannelSender['send'];
  broadcast: ChannelSender['broadcast'];
  readonly #open: () => void;

  /** @internal */
  constructor(sender: ChannelSender, open: () => void) {
    super();
    this.name = sender.name;
    this.send = sender.send;
    this.broadcast = sender.broadcast;
    this.#open = open;
  }

  override addEventListener: TypedEventTarget<ChannelEventMap>['addEventListener'] = (
    type,
    listener,
    options,
  ) => {
    super.addEventListener(type, listener, options);
    if (type === 'message') this.#open();
  };
}

type Message = EngineEvent & { readonly type: 'message' };

/** A node's channels, and the messages buffered until they have listeners. */
export class Channels {
  readonly #engine: Engine;
  readonly #channels = new Map<string, Channel>();
  /** Names of the channels that have had a `message` listener. */
  readonly #opened = new Set<string>();
  #waiting: Message[] = [];
  #waitingBytes = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  channel(name: string): Channel {
    const known = this.#channels.get(name);
    if (known) return known;
    if (this.#channels.size >= MAX_CHANNEL_COUNT) {
      throw new RangeError(
        `channel(): cannot open ${formatValue(name)}: a node has at most ${MAX_CHANNEL_COUNT} channels.`,
      );
    }

    // Wait a microtask after the first listener, so that the application can add the others.
    const open = () => queueMicrotask(() => this.#open(name));
    const channel = new Channel(this.sender(name, 0), open);
    this.#channels.set(name, channel);
    return channel;
  }

  /** Creates a sender that stamps its messages with `epoch`. 0 means unstamped. */
  sender(name: string, epoch: number): ChannelSender {
    checkValue('name', name, NAME, 'channel()');
    if (isReserved(name)) {
      throw new RangeError(
        `channel(): the name ${formatValue(name)} is reserved. Choose another one.`,
      );
    }

    return {
      name,
      send: (memberId, data) => this.#send(name, memberId, data, epoch),
      broadcast: (data) => this.#send(name, null, data, epoch),
    };
  }

  /** Dispatches an event on its channel, if that channel has been created. */
  report(event: { readonly type: string; readonly channel: string }): void {
    this.#channels.get(event.channel)?.dispatchEvent(new ReportEvent(event));
  }

  /** Dispatches or buffers a message. Returns `false` if the buffer is full. */
  deliver(message: Message): boolean {
    const { channel, data } = message;
    // Only unrelated code of the same origin sends anything but bytes.
    if (!(data instanceof Uint8Array)) return true;
    if (this.#opened.has(channel)) {
      this.report(message);
      return true;
    }

    const sizeBytes = data.length + WAITING_OVERHEAD_BYTES;
    if (this.#waitingBytes + sizeBytes > MAX_WAITING_BYTES) return false;
    this.#waiting.push(message);
    this.#waitingBytes += sizeBytes;
    return true;
  }

  #send(name: string, to: string | null, data: Uint8Array, epoch: number): SendResult {
    if (!(data instanceof Uint8Array)) {
      throw new TypeError(`data must be a Uint8Array, got ${formatValue(data)}`);
    }
    if (data.length > MAX_MESSAGE_BYTES) {
      throw new RangeError(`data must be at most ${MAX_MESSAGE_BYTES} bytes, got ${data.length}`);
    }
    return this.#engine.send({ channel: name, to, instance: null, data, epoch });
  }

  #open(name: string): void {
    this.#opened.add(name);
    const waiting = this.#waiting;
    this.#waiting = waiting.filter(({ channel }) => channel !== name);
    for (const message of waiting) {
      if (message.channel !== name) continue;
      this.#waitingBytes -= message.data.length + WAITING_OVERHEAD_BYTES;
      // The leader may have changed while the message was buffered.
      const isStale = message.epoch > 0 && message.epoch < this.#engine.epoch;
      this.report(isStale ? { ...message, type: 'stale' } : message);
    }
  }
}

/** The state machine enforces the same limit on incoming messages. */
export const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;
const MAX_CHANNEL_COUNT = 256;
const MAX_WAITING_BYTES = 256 * 1024;
// Charged per buffered message, so that empty messages are bounded too.
const WAITING_OVERHEAD_BYTES = 64;
