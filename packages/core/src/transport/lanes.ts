import { cut, MAX_FRAME_BYTES, MAX_WHOLE_BYTES } from './frames.ts';
import type { Lane, SendResult } from './transport.ts';

/** What the lanes need of the channel under them. Neither method throws. */
export interface FrameChannel {
  /** Bytes that wait in the channel itself, where control frames can no longer overtake them. */
  readonly bufferedBytes: number;
  /** False when the channel did not take the frame. */
  send(frame: Uint8Array): boolean;
  /** Sends, and calls back once the channel has drained below `MAX_CHANNEL_BYTES`. */
  sendThen(frame: Uint8Array, drained: () => void): void;
}

/**
 * Two priorities over one ordered channel. Control frames go into the channel at once. Data waits here while
 * more than `MAX_CHANNEL_BYTES` are in the channel, so that control frames can overtake it.
 */
export class Lanes {
  readonly #channel: FrameChannel;
  readonly #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #isDraining = false;
  /**
   * Bytes that the channel took and does not count. WebRTC for Node (@roamhq/wrtc) counts only what
   * is beyond its inner buffer; a burst into that loses packets, and the link stalls for seconds.
   */
  #unseenBytes = 0;

  constructor(channel: FrameChannel) {
    this.#channel = channel;
  }

  /** True while data waits for its turn in the channel. */
  get isBusy(): boolean {
    return this.#waiting.length > 0;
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
      if (ahead + frame.length <= MAX_CHANNEL_BYTES) this.#hand(frame);
      else this.#handAndWait(frame);
    }
  }

  #hand(frame: Uint8Array): void {
    this.#channel.send(frame);
    // A channel that counts correctly includes the frame that it has just taken.
    if (this.#channel.bufferedBytes === 0) this.#unseenBytes += frame.length;
  }

  #handAndWait(frame: Uint8Array): void {
    this.#isDraining = true;
    this.#channel.sendThen(frame, () => {
      this.#isDraining = false;
      this.#unseenBytes = 0;
      this.#pump();
    });
  }

  /** The next frame to go, while frames may go. */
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

/** A heartbeat may have to wait behind so many bytes: 64 KiB take half a second at 1 Mbit/s. */
const MAX_CHANNEL_BYTES = MAX_FRAME_BYTES;

/**
 * Chromium's channel refuses at 16 MiB; a control message that waits behind so much comes too late anyway.
 */
const MAX_CONTROL_BYTES = 4 * 1024 * 1024;

/** Bounds the queue when messages are tiny. */
const MAX_WAITING = 65_536;
