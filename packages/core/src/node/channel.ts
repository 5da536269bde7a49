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
import { EXTENSION_CHANNEL } from './extension.ts';

/** Events of a {@link Channel}. */
export interface ChannelEventMap {
  /** A message of another member. */
  message: ChannelMessageEvent;
  /** Messages of a member were lost, as their route changed. */
  gap: GapEvent;
  /** A message of an older term came, and was dropped. */
  stale: StaleEvent;
  /** A message came before the application listened to `message`, and the buffer was full. */
  dropped: DroppedEvent;
}

/** Application messages of one name, as `node.channel()` gives it. */
export interface ChannelSender {
  readonly name: string;

  /**
   * Sends to one member; over a common neighbour where no direct link exists. At most once, and in
   * order for each sender, receiver and channel.
   *
   * `sent`: handed to the network. `queued`: accepted, but the link is over its buffer: slow down.
   * `dropped`: no such member, no route, or a full buffer; the message is lost.
   *
   * @throws TypeError when `data` is no `Uint8Array`; RangeError when it is above 16 MiB.
   */
  send(memberId: string, data: Uint8Array): SendResult;

  /**
   * Sends to every other member; gives the worst result among them, and `dropped` when there is
   * none: a node knows no other member before `node.ready()`. Throws as `send` does.
   */
  broadcast(data: Uint8Array): SendResult;
}

/**
 * Application messages over the links of the cluster. `node.channel(name)` gives the same object
 * for the same name. Messages that came before the first `message` listener are kept, 256 KiB for
 * all channels together, and given to it in order.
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

/** The channels of one node, and the messages that wait for a listener. */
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
    // The channel opens a microtask after its first listener, so that the application can add its others.
    const open = () => queueMicrotask(() => this.#open(name));
    const channel = new Channel(this.sender(name, 0), open);
    this.#channels.set(name, channel);
    return channel;
  }

  /** A sender that stamps its messages with `epoch`; 0 = not stamped. */
  sender(name: string, epoch: number): ChannelSender {
    checkValue('name', name, NAME, 'channel()');
    if (name === EXTENSION_CHANNEL) {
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

  /** Dispatches an event on its channel, if the application has asked for that channel. */
  report(event: { readonly type: string; readonly channel: string }): void {
    this.#channels.get(event.channel)?.dispatchEvent(new ReportEvent(event));
  }

  /** Gives a message to its channel or keeps it; false when it is lost. */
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
    return this.#engine.send({ channel: name, to, data, epoch });
  }

  #open(name: string): void {
    this.#opened.add(name);
    const waiting = this.#waiting;
    this.#waiting = waiting.filter(({ channel }) => channel !== name);
    for (const message of waiting) {
      if (message.channel !== name) continue;
      this.#waitingBytes -= message.data.length + WAITING_OVERHEAD_BYTES;
      // Another member may lead since the message came.
      const isStale = message.epoch > 0 && message.epoch < this.#engine.epoch;
      this.report(isStale ? { ...message, type: 'stale' } : message);
    }
  }
}

/** Largest message. The machine has the same bound, and refuses larger ones of other members. */
export const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;
const MAX_CHANNEL_COUNT = 256;
const MAX_WAITING_BYTES = 256 * 1024;
// Each message that waits counts for so many bytes more, so that empty ones have a bound too.
const WAITING_OVERHEAD_BYTES = 64;
