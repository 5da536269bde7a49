import { withResolvers } from '../../base/promise.ts';
import type { Engine } from '../../node/engine.ts';

/** Waits for other members, with a deadline that moves as they answer, fail or leave. */
export class Wait {
  readonly #done = withResolvers<void>();
  readonly #clock: Engine['platform'];
  readonly #timeoutMs: () => number;
  readonly #startedAt: number;
  #isDone = false;
  #cancelTimer: (() => void) | undefined;

  /** @param timeoutMs - Returns the total time to wait, or 0 once there is nothing to wait for. */
  constructor(clock: Engine['platform'], timeoutMs: () => number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#startedAt = clock.now();
    this.review();
  }

  /** A promise for the end of the wait, or `undefined` once it has ended. */
  get pending(): Promise<void> | undefined {
    return this.#isDone ? undefined : this.#done.promise;
  }

  /** Recomputes the deadline. */
  review(): void {
    if (this.#isDone) return;
    this.#cancelTimer?.();

    const timeoutMs = this.#timeoutMs();
    if (timeoutMs <= 0) {
      this.end();
      return;
    }

    const remainingMs = Math.max(0, this.#startedAt + timeoutMs - this.#clock.now());
    this.#cancelTimer = this.#clock.timer(() => {
      // If this node was paused, the timer can fire ahead of answers that arrived in time. Ending
      // now would treat those members as silent, so let the queued messages through first.
      this.#clock.timer(() => this.end(), QUEUE_DRAIN_MS);
    }, remainingMs);
  }

  end(): void {
    this.#isDone = true;
    this.#cancelTimer?.();
    this.#done.resolve();
  }
}

const QUEUE_DRAIN_MS = 50;
