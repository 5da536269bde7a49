import type { Environment } from '../environment.ts';
import type { Call, Snapshot } from '../snapshot.ts';

/** What a preview would start from now. */
export interface RunTarget {
  readonly base: Snapshot;
  readonly calls: readonly Call[];
  /** Whether a call that is no longer among `calls` has succeeded, or `undefined` if unknown. */
  hasSucceeded(call: Call): boolean | undefined;
}

/**
 * One pass of a preview over its calls, which later calls extend.
 *
 * A commit normally ends it. But a long queue commits in many steps, and running the rest of it
 * again after each would take quadratic time. So while the queue is long, a run outlives its base
 * for a bounded time, as long as its calls end as it has predicted (R22b).
 */
export class PreviewRun {
  result: Snapshot;
  /** Whether a read has run out of time, so that the other calls wait until after the next poll. */
  isPaused = false;
  readonly #base: Snapshot;
  /** The calls that `result` includes, of which the first `#endedCount` have since committed. */
  readonly #runs: { readonly call: Call; readonly hasSucceeded: boolean }[] = [];
  #endedCount = 0;
  /** Whether the committed value has moved on by more than those calls. */
  #lacksChanges = false;
  /** When it may no longer lack changes. Counts from a poll, so that a slow run is not included. */
  #expiresAt: number | undefined;
  #hasExpired = false;

  constructor(base: Snapshot) {
    this.#base = base;
    this.result = base;
  }

  /** How many of the target's calls `result` includes. */
  get callCount(): number {
    return this.#runs.length - this.#endedCount;
  }

  add(call: Call, hasSucceeded: boolean): void {
    this.#runs.push({ call, hasSucceeded });
  }

  /** Returns whether this run can stand for the target. If not, it must be discarded. */
  advanceTo({ base, calls, hasSucceeded }: RunTarget): boolean {
    const runs = this.#runs;
    for (let run = runs[this.#endedCount]; run && run.call !== calls[0];) {
      if (hasSucceeded(run.call) !== run.hasSucceeded) return false;
      run = runs[++this.#endedCount];
    }

    const endedCount = this.#endedCount;
    if (runs.some(({ call }, at) => at >= endedCount && call !== calls[at - endedCount])) {
      return false;
    }
    if (endedCount === 0 && base.value === this.#base.value) return true;

    this.#lacksChanges = base.index !== this.#base.index + endedCount;
    return (
      calls.length > MAX_RERUN_CALLS &&
      // Otherwise, calls that it has never run may have committed, and would be missing.
      this.callCount > 0 &&
      base.ballot === this.#base.ballot &&
      // A trial run can differ from the real one, and a steady caller's queue never gets short.
      endedCount < ENDED_CALLS_PER_RERUN * calls.length &&
      !(this.#lacksChanges && this.#hasExpired)
    );
  }

  /** Returns whether the preview has just changed, because this run can go on or is too old. */
  poll(env: Pick<Environment, 'now' | 'isDue'>): boolean {
    const wasPaused = this.isPaused;
    this.isPaused = false;
    return this.#expire(env) || wasPaused;
  }

  #expire(env: Pick<Environment, 'now' | 'isDue'>): boolean {
    if (this.#hasExpired || (this.#runs.length <= MAX_RERUN_CALLS && !this.#lacksChanges)) {
      return false;
    }
    this.#expiresAt ??= env.now() + MAX_PREVIEW_LAG_MS;
    this.#hasExpired = env.isDue(this.#expiresAt);
    return this.#hasExpired && this.#lacksChanges;
  }
}

/** A preview runs up to this many calls again after every step, in one task. */
export const MAX_RERUN_CALLS = 256;
const MAX_PREVIEW_LAG_MS = 1000;
/** Makes the reruns of a queue that drains add up to a quarter of its length. */
const ENDED_CALLS_PER_RERUN = 4;
