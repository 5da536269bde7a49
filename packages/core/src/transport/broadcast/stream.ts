import type { Lane, SendResult } from '../transport.ts';
import type { PayloadMessage, StreamMessage } from './message.ts';

/**
 * Delivers a link's payloads once and in order, with flow control. It lasts as long as the link's
 * key.
 *
 * BroadcastChannel keeps the order, but Chromium discards the messages to a page that is in
 * `print()` or at a breakpoint. As in TCP, each payload has an offset and is kept until it is
 * acknowledged. A receiver that finds a gap in the offsets asks the sender to resend everything
 * from there (go-back-N, B1i). No timer is needed, because a node pings every member after a pause,
 * and the offsets of their replies reveal the gap.
 */
export class Stream {
  readonly #post: (message: StreamMessage) => boolean;
  readonly #deliver: (bytes: Uint8Array) => void;

  /** The payloads from `#ackedBytes` up to `#sentBytes`, by offset. */
  readonly #unacked = new Map<number, Uint8Array>();
  #sentBytes = 0;
  #ackedBytes = 0;
  /** Whether a payload has been refused since the peer's last one arrived. */
  #wasFull = false;

  #receivedBytes = 0;
  #lastAckBytes = 0;
  #lastRequest = { bytes: -1, at: 0 };

  /** @param post - Returns `false` if the message could not be sent. */
  constructor(post: (message: StreamMessage) => boolean, deliver: (bytes: Uint8Array) => void) {
    this.#post = post;
    this.#deliver = deliver;
  }

  send(view: Uint8Array, lane: Lane): SendResult {
    const waitingBytes = this.#sentBytes - this.#ackedBytes + weight(view);
    if (waitingBytes > MAX_WAITING_BYTES[lane]) {
      this.#wasFull = true;
      return 'dropped';
    }

    const bytes = trimView(view);
    if (!this.#postPayload(this.#sentBytes, bytes)) return 'dropped';
    this.#unacked.set(this.#sentBytes, bytes);
    this.#sentBytes += weight(bytes);
    return waitingBytes > WAITING_HIGH_BYTES ? 'queued' : 'sent';
  }

  receive(message: StreamMessage): void {
    switch (message.type) {
      case 'payload':
        this.#onPayload(message);
        return;
      case 'ack':
        this.#onAck(message.bytes);
        return;
      case 'sent':
        if (message.bytes > this.#receivedBytes) this.#requestResend();
        return;
      case 'resend':
        this.#onAck(message.bytes);
        for (const [offset, bytes] of this.#unacked) this.#postPayload(offset, bytes);
    }
  }

  #postPayload(offset: number, bytes: Uint8Array): boolean {
    return this.#post({ type: 'payload', offset, ack: this.#receivedBytes, bytes });
  }

  #onPayload({ offset, ack, bytes }: PayloadMessage): void {
    this.#onAck(ack);

    // A full stream cannot send the payload that would show the peer what it has missed.
    if (this.#wasFull) this.#post({ type: 'sent', bytes: this.#sentBytes });
    this.#wasFull = false;

    if (offset > this.#receivedBytes) this.#requestResend();
    if (offset !== this.#receivedBytes) return;

    this.#receivedBytes += weight(bytes);
    if (this.#receivedBytes - this.#lastAckBytes >= ACK_EVERY_BYTES) {
      this.#lastAckBytes = this.#receivedBytes;
      this.#post({ type: 'ack', bytes: this.#receivedBytes });
    }
    this.#deliver(bytes);
  }

  #onAck(ackedBytes: number): void {
    // Other code of the same origin may have sent any number.
    if (ackedBytes > this.#sentBytes) return;

    while (this.#ackedBytes < ackedBytes) {
      const offset = this.#ackedBytes;
      this.#ackedBytes += weight(this.#unacked.get(offset) as Uint8Array);
      this.#unacked.delete(offset);
    }
  }

  /**
   * Every payload that is already on its way reveals the same gap, and each request makes the peer
   * resend its whole backlog. So a request is repeated only once it may have been lost itself.
   */
  #requestResend(): void {
    const request = { bytes: this.#receivedBytes, at: performance.now() };
    const last = this.#lastRequest;
    if (request.bytes === last.bytes && request.at < last.at + REPEAT_REQUEST_MS) return;

    this.#lastRequest = request;
    this.#post({ type: 'resend', bytes: request.bytes });
  }
}

/** Trims a view, because structured cloning would copy its entire backing buffer. */
function trimView(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : bytes.slice();
}

function weight(bytes: Uint8Array): number {
  return bytes.byteLength + MESSAGE_BYTES;
}

/** The approximate overhead per message, so that empty messages count too. */
const MESSAGE_BYTES = 64;

/** Frequent enough that a stream never stalls on an acknowledgment. */
const ACK_EVERY_BYTES = 256 * 1024;

const REPEAT_REQUEST_MS = 1000;

/** Above this, `send()` returns `queued`. */
const WAITING_HIGH_BYTES = 1024 * 1024;

/**
 * Limits unacknowledged data, because the browser buffers everything sent to a frozen page. Fits
 * two maximum-size messages (16 MiB plus a header). The control lane gets extra room for
 * heartbeats.
 */
const MAX_DATA_WAITING_BYTES = 33 * 1024 * 1024;
const MAX_CONTROL_WAITING_BYTES = MAX_DATA_WAITING_BYTES + 1024 * 1024;
const MAX_WAITING_BYTES: Readonly<Record<Lane, number>> = {
  control: MAX_CONTROL_WAITING_BYTES,
  data: MAX_DATA_WAITING_BYTES,
};
