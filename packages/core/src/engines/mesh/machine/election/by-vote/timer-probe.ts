import { type Context, isDue, wake } from '../../context.ts';

/**
 * Not a multiple of a second, so that probes fall between heartbeats and between throttled ticks.
 */
const INTERVAL_MS = 2300;
/** A page that is merely busy usually delays a timer by less. */
const LATE_MS = 150;
const SAMPLE_COUNT = 4;

/**
 * Detects throttled timers before an election depends on them (Q5).
 *
 * Messages wake a follower so often that its own timers rarely look late. Without a probe, two
 * throttled voters can campaign on the same tick and split the vote.
 */
export class TimerProbe {
  #dueAt: number | undefined;
  /** Whether each recent probe fired late. */
  readonly #samples: boolean[] = [];

  /** A single late probe may be a pause rather than throttling. */
  get isThrottled(): boolean {
    return this.#samples.filter(Boolean).length > 1;
  }

  poll(context: Context): void {
    this.#dueAt ??= context.now + INTERVAL_MS;
    if (!isDue(context, this.#dueAt)) return;
    this.#samples.push(context.now - this.#dueAt > LATE_MS);
    if (this.#samples.length > SAMPLE_COUNT) this.#samples.shift();
    this.#dueAt = context.now + INTERVAL_MS;
    wake(context, this.#dueAt);
  }
}
