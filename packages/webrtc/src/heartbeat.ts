import { Alarm } from '@doyen/core/internal';

/** One-byte frames that a link handles itself. No message frame starts with these bytes. */
export const PING = 4;
export const PONG = 5;

interface HeartbeatEvents {
  /** The link is idle and should send a ping. */
  idle(): void;
  /** The ping went unanswered. Fires once per silence. */
  stalled(): void;
}

/**
 * Detects a silent link well before ICE does. A stall always takes an unanswered ping, so a node
 * that resumes from a pause does not mistake its own absence for one.
 */
export class Heartbeat {
  readonly #events: HeartbeatEvents;
  #state: 'alive' | 'pinged' | 'stalled' = 'alive';
  #receivedAtMs = 0;
  #timer: Alarm | undefined;

  constructor(events: HeartbeatEvents) {
    this.#events = events;
  }

  get isStalled(): boolean {
    return this.#state === 'stalled';
  }

  get receivedAtMs(): number {
    return this.#receivedAtMs;
  }

  /** Records activity from the other end. The first call starts the heartbeat. */
  received(): void {
    this.#state = 'alive';
    this.#receivedAtMs = performance.now();
    if (!this.#timer) this.#checkAfter(IDLE_MS);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #check(): void {
    const remainingMs = this.#receivedAtMs + IDLE_MS - performance.now();
    if (remainingMs > 0) {
      this.#checkAfter(remainingMs);
    } else if (this.#state === 'alive') {
      this.#state = 'pinged';
      this.#checkAfter(PONG_TIMEOUT_MS);
      this.#events.idle();
    } else {
      this.#state = 'stalled';
      this.#timer = undefined;
      this.#events.stalled();
    }
  }

  #checkAfter(delayMs: number): void {
    this.#timer = new Alarm(() => this.#check(), delayMs);
  }
}

/** Longer than the core's default heartbeat interval, so most links never need a ping. */
const IDLE_MS = 1_500;
const PONG_TIMEOUT_MS = 1_000;
