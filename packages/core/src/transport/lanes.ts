import { cut, MAX_FRAME_BYTES, MAX_WHOLE_BYTES } from './frames.ts';
import type { Lane, SendResult } from './transport.ts';

/** The ordered channel underneath {@link Lanes}. Its methods must not throw. */
export interface FrameChannel {
  /** Bytes buffered in the channel itself, which control frames can no longer overtake. */
  readonly bufferedBytes: number;
  /** Returns `false` if the channel rejected the frame. */
  send(frame: Uint8Array): boolean;
  /** Sends a frame and calls `drained` once the buffer falls below 64 KiB. */
  sendThen(frame: Uint8Array, drained: () => void): void;
}

/**
 * Multiplexes two priorities over one ordered channel. Control frames are sent immediately. Data is
 * queued while the channel buffers more than 64 KiB, so that control frames can overtake it.
 *
 * @example
 * const lanes = new Lanes(channel);
 * const result = lanes.send(bytes, 'data');
 */
export class Lanes {
  readonly #channel: FrameChannel;
  readonly #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #isDraining = false;
  /**
   * Bytes that the channel accepted but does not report. node-datachannel reports only what exceeds
   * its send buffer, and workerd's WebSocket reports nothing. Without this count, a whole message
   * would enter such a channel in one task, and no control message could overtake it.
   */
  #unseenBytes = 0;

  constructor(channel: FrameChannel) {
    this.#channel = channel;
  }

  /** Whether data is queued. */
  get isBusy(): boolean {
    return this.#waiting.length > 0;
  }

  /** @internal The bytes that a new message in this lane would wait behind. */
  backlogOf(lane: Lane): number {
    return this.#channel.bufferedBytes + (lane === 'data' ? this.#waitingBytes : 0);
  }

  send(message: Uint8Array, lane: Lane): SendResult {
    if (message.length > MAX_WHOLE_BYTES) return 'dropped';
    return lane === 'control' ? this.#sendControl(message) : this.#sendData(message);
  }

  #sendControl(message: Uint8Array): SendResult {
    const channel = this.#channel;
    if (channel.bufferedBytes + message.length > MAX_CONTROL_BYTES) return 'dropped';
    for (const frame of cut(message, 'control')) if (!channel.send(frame)) return 'dropped';
    return channel.bufferedBytes > MAX_CHANNEL_BYTES ? 'queued' : 'sent';
  }

  #sendData(message: Uint8Array): SendResult {
    if (this.#waitingBytes + message.length > MAX_WHOLE_BYTES) return 'dropped';
    if (this.#waiting.length >= MAX_WAITING) return 'dropped';
    const frames = cut(message, 'data');
    const frame = frames.next().value;
    if (!frame) return 'dropped';
    this.#waiting.push({ frame, frames, bytes: message.length });
    this.#waitingBytes += message.length;
    this.#pump();
    return this.#isDraining ? 'queued' : 'sent';
  }

  #pump(): void {
    for (let frame = this.#next(); frame; frame = this.#next()) {
      const ahead = Math.max(this.#channel.bufferedBytes, this.#unseenBytes);
      if (ahead + frame.length <= MAX_CHANNEL_BYTES) this.#write(frame);
      else this.#writeAndWait(frame);
    }
  }

  #write(frame: Uint8Array): void {
    this.#channel.send(frame);
    // An accurate channel would include the frame that was just sent.
    if (this.#channel.bufferedBytes === 0) this.#unseenBytes += frame.length;
  }

  #writeAndWait(frame: Uint8Array): void {
    this.#isDraining = true;
    this.#channel.sendThen(frame, () => {
      this.#isDraining = false;
      this.#unseenBytes = 0;
      this.#pump();
    });
  }

  /** Dequeues the next frame, unless the channel is draining. */
  #next(): Uint8Array | undefined {
    const head = this.#isDraining ? undefined : this.#waiting[0];
    if (!head) return undefined;

    const { frame } = head;
    const following = head.frames.next();
    if (following.done) {
      this.#waiting.shift();
      this.#waitingBytes -= head.bytes;
    } else {
      head.frame = following.value;
    }
    return frame;
  }
}

interface Waiting {
  frame: Uint8Array;
  readonly frames: Generator<Uint8Array, void>;
  readonly bytes: number;
}

/** Bounds the data ahead of a heartbeat. 64 KiB takes half a second at 1 Mbit/s. */
const MAX_CHANNEL_BYTES = MAX_FRAME_BYTES;

/**
 * Stays below Chromium's 16 MiB limit. A control message behind this much data is too late anyway.
 */
const MAX_CONTROL_BYTES = 4 * 1024 * 1024;

/** Bounds the queue when messages are tiny. */
const MAX_WAITING = 65_536;
