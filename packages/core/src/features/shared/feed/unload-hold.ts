import { type Deferred, withResolvers } from '../../../base/promise.ts';
import { isFirefox } from '../../../platform/runtime.ts';
import type { SystemClock } from '../../../platform/system-clock.ts';

/**
 * Holds back a leader's deliveries while its Firefox tab may be closing (H21o).
 *
 * Firefox aborts the script that is running when a tab closes, even its `finally` blocks, and then
 * runs later handlers. If it aborts the application's `onmessage`, the next event would move every
 * listener's cursor past one that was never emitted. The only earlier sign is `beforeunload`. A
 * download fires that too, so the hold ends by itself.
 */
export class UnloadHold {
  readonly #clock: SystemClock;
  #hold: { readonly event: Event; readonly done: Deferred<void>; cancelAlarm(): void } | undefined;

  constructor(clock: SystemClock) {
    this.#clock = clock;
    if (isFirefox()) globalThis.addEventListener?.('beforeunload', this.#start);
  }

  close(): void {
    globalThis.removeEventListener?.('beforeunload', this.#start);
    this.#release();
  }

  /** Resolves when the current hold ends, or is `undefined` if there is none. */
  get released(): Promise<void> | undefined {
    // Timers stop during a leave prompt, so the other tabs would get nothing until it is answered.
    // This is checked here because the application's listener may run after ours.
    if (!this.#hold || asksForPrompt(this.#hold.event)) return undefined;
    return this.#hold.done.promise;
  }

  readonly #start = (event: Event): void => {
    // The page has survived any earlier `beforeunload`. If that hold were extended instead, a
    // series of downloads would stall the feed.
    this.#release();

    const cancelAlarm = this.#clock.alarm(() => this.#release(), HOLD_MS);
    this.#hold = { event, done: withResolvers(), cancelAlarm };
  };

  #release(): void {
    this.#hold?.cancelAlarm();
    this.#hold?.done.resolve();
    this.#hold = undefined;
  }
}

function asksForPrompt({ defaultPrevented, returnValue }: Event): boolean {
  return defaultPrevented || (typeof returnValue === 'string' && returnValue !== '');
}

const HOLD_MS = 1000;
