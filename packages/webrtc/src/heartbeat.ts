import { Deadlines } from './deadlines.ts';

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
  #isStopped = false;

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
    this.#checkAt(this.#receivedAtMs + IDLE_MS);
  }

  stop(): void {
    this.#isStopped = true;
    deadlines.delete(this.#check);
  }

  readonly #check = (): void => {
    if (this.#state === 'alive') {
      this.#state = 'pinged';
      this.#checkAt(performance.now() + PONG_TIMEOUT_MS);
      this.#events.idle();
    } else {
      this.#state = 'stalled';
      this.#events.stalled();
    }
  };

  #checkAt(atMs: number): void {
    if (!this.#isStopped) deadlines.set(this.#check, atMs);
  }
}

/** A timer for each link would wake the page about once per link and second, only to find it alive. */
const deadlines = new Deadlines();

/** Longer than the core's default heartbeat interval, so most links never need a ping. */
const IDLE_MS = 1_500;
const PONG_TIMEOUT_MS = 1_000;
