import type { SignalingLimits } from './limits.ts';
import { TokenBucket } from './token-bucket.ts';

/** When the sender of a signal that was not sent may try again. */
export const UNSENT_RETRY_MS = 1_000;

/** How much one socket has sent lately, in messages and in bytes. */
export class Traffic {
  readonly #messages: TokenBucket;
  readonly #bytes: TokenBucket;

  constructor(limits: SignalingLimits, now: number) {
    const { messagesPerSec, messagesBurst, bytesPerSec, bytesBurst } = limits;
    this.#messages = new TokenBucket({ perSec: messagesPerSec, burst: messagesBurst, now });
    this.#bytes = new TokenBucket({ perSec: bytesPerSec, burst: bytesBurst, now });
  }

  /** Charges one message; gives the ms for which its sender should have waited. */
  take(size: number, now: number): number {
    return Math.max(this.#messages.take(1, now), this.#bytes.take(size, now));
  }

  /** Whether the client has sent so much over its limits that the server has to close the socket. */
  get isFlooded(): boolean {
    return this.#messages.isFlooded || this.#bytes.isFlooded;
  }
}
