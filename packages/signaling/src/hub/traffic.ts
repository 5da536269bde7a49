import type { SignalingLimits } from './limits.ts';
import { TokenBucket } from './token-bucket.ts';

/** The retry delay suggested to the sender of a dropped signal. */
export const UNSENT_RETRY_MS = 1_000;

/** The message and byte rate limits of one socket. */
export class Traffic {
  readonly #messages: TokenBucket;
  readonly #bytes: TokenBucket;

  constructor(limits: SignalingLimits, now: number) {
    const { messagesPerSec, messagesBurst, bytesPerSec, bytesBurst } = limits;
    this.#messages = new TokenBucket({ perSec: messagesPerSec, burst: messagesBurst, now });
    this.#bytes = new TokenBucket({ perSec: bytesPerSec, burst: bytesBurst, now });
  }

  /** Charges one message. Returns the retry delay in milliseconds, or 0 if it is allowed. */
  take(size: number, now: number): number {
    return Math.max(this.#messages.take(1, now), this.#bytes.take(size, now));
  }

  /** Whether the client is so far over its limits that it must be disconnected. */
  get isFlooded(): boolean {
    return this.#messages.isFlooded || this.#bytes.isFlooded;
  }
}
