import type { SendResult } from '../base/link.ts';
import type { Member } from '../base/member.ts';
import type { TabChannel } from './browser.ts';
import type { DataMessage, HereMessage, Message } from './message.ts';

/** Another tab, and the channel that only it and this tab open, so that no third tab gets copies. */
export class Peer {
  readonly seat: string;
  /** Ends this tab's wait for the lock that the peer holds; aborted while it does not wait. */
  watch = new AbortController();
  /** The last `here` of the peer; `null` until both tabs have heard each other. */
  here: HereMessage | null = null;
  member: Member | null = null;
  rttMs: number | undefined;
  /** When the oldest unanswered ping was sent to the peer. */
  pingedAt = Infinity;
  /** When the peer was last sent a pong or a heartbeat. */
  heartbeatAt = -Infinity;
  readonly #channel: TabChannel;
  readonly #failed: (error: unknown) => void;
  /** Bytes that this tab has sent, and the peer has not acknowledged yet. */
  #waitingBytes = 0;
  /** Bytes that this tab has received, and not acknowledged yet. */
  #receivedBytes = 0;

  constructor(seat: string, channel: TabChannel, failed: (error: unknown) => void) {
    this.seat = seat;
    this.#channel = channel;
    this.#failed = failed;
  }

  /** False when the browser has closed the channel, or has no memory left for the message. */
  post(message: Message): boolean {
    try {
      this.#channel.postMessage(message);
      return true;
    } catch (error) {
      // The application gave a value that cannot be copied, so it gets the error.
      if ((error as Error).name === 'DataCloneError') throw error;
      this.#failed(error);
      return false;
    }
  }

  /** `queued`: the peer reads more slowly than this tab sends. `dropped`: it reads nothing, as if frozen. */
  send(message: DataMessage): SendResult {
    const waitingBytes = this.#waitingBytes + sizeOf(message);
    if (waitingBytes > MAX_WAITING_BYTES || !this.post(message)) return 'dropped';
    this.#waitingBytes = waitingBytes;
    return waitingBytes > WAITING_HIGH_BYTES ? 'queued' : 'sent';
  }

  received(message: DataMessage): void {
    this.#receivedBytes += sizeOf(message);
    if (this.#receivedBytes < ACK_EVERY_BYTES) return;
    this.post({ type: 'ack', bytes: this.#receivedBytes });
    this.#receivedBytes = 0;
  }

  acked(bytes: number): void {
    // Other code of the origin may have sent `NaN`.
    this.#waitingBytes = Math.max(0, this.#waitingBytes - bytes) || 0;
  }

  close(): void {
    this.watch.abort();
    this.#channel.close();
  }
}

/** Counts bytes only: the size of another value is unknown, and services bound how many of those wait. */
function sizeOf({ data }: DataMessage): number {
  return (data instanceof Uint8Array ? data.length : 0) + MESSAGE_BYTES;
}

/** About as much as the browser adds to a message, so that empty ones count too. */
const MESSAGE_BYTES = 64;
/** Often enough that a stream never waits for the answer. */
const ACK_EVERY_BYTES = 256 * 1024;
const WAITING_HIGH_BYTES = 1024 * 1024;
/** Two of the largest messages: a frozen page takes nothing, and its browser keeps everything. */
const MAX_WAITING_BYTES = 33 * 1024 * 1024;
