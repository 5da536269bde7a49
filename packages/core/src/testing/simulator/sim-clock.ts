import type { Scheduler } from './scheduler.ts';

/** Clock skew and drift for a node. */
export interface SimClockFault {
  /** How far the wall clock jumps, in milliseconds. May be negative. @defaultValue 0 */
  readonly jumpMs?: number;
  /** The speed of the node's monotonic clock and timers, where 1 is accurate. */
  readonly rate?: number;
}

/**
 * A node's monotonic clock, which has an arbitrary origin, and its wall clock, which can jump. Both
 * start at `startAt` and run at `rate`.
 */
export class SimClock {
  readonly #scheduler: Scheduler;
  #rate = 1;
  /** How far the wall clock is ahead of the monotonic one. */
  #wallOffsetMs: number;
  /** The monotonic clock's reading when its rate was last set. */
  #anchor: { readonly at: number; readonly local: number };

  constructor(scheduler: Scheduler, startAt: number, offsetMs: number) {
    this.#scheduler = scheduler;
    this.#anchor = { at: startAt, local: offsetMs };
    this.#wallOffsetMs = WALL_EPOCH_MS + startAt - offsetMs;
  }

  now(): number {
    return this.localAt(this.#scheduler.now);
  }

  wallNow(): number {
    return Math.round(this.#wallOffsetMs + this.now());
  }

  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    this.#anchor = {
      at: Math.max(this.#scheduler.now, this.#anchor.at),
      local: this.now(),
    };
    this.#rate = rate;
  }

  jump(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  localAt(at: number): number {
    return this.#anchor.local + Math.max(0, at - this.#anchor.at) * this.#rate;
  }

  /** The virtual instant at which the monotonic clock shows `local`. */
  virtualAt(local: number): number {
    return this.#anchor.at + (local - this.#anchor.local) / this.#rate;
  }
}

/** The wall-clock start of every simulation: 2027-01-15, a plausible and recognizable value. */
const WALL_EPOCH_MS = 1_800_000_000_000;
