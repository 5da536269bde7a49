import type { DoyenError } from '../../base/error.ts';
import { RestartBackoff } from '../../node/restart-backoff.ts';
import type { SystemClock } from '../../platform/system-clock.ts';

/**
 * Tells one listener that its resource has stopped, or that its stream has ended (H10a, H21l).
 *
 * Applications often react by remounting a component or calling `reopen()`, which causes the same
 * notice again. Unless that one waited for a backoff, the loop would freeze the tab.
 */
export class Notices {
  readonly #backoff: NoticeBackoff;
  readonly #onStop: (error: DoyenError) => void;
  /** The earliest time for the next notice. Listeners that started together are told together. */
  #notBefore: number;
  #isStopped = false;
  #cancel: (() => void) | undefined;

  constructor(backoff: NoticeBackoff, onStop: (error: DoyenError) => void) {
    this.#backoff = backoff;
    this.#onStop = onStop;
    this.#notBefore = backoff.onListen();
  }

  /** Reports a stop once, although every new leader announces it. `undefined` ends the stop. */
  setStop(error: DoyenError | undefined): void {
    const wasStopped = this.#isStopped;
    this.#isStopped = error !== undefined;

    if (!error) this.cancel();
    else if (!wasStopped) this.send(() => this.#onStop(error));
  }

  /** Runs `notify` now, or when the backoff has passed. */
  send(notify: () => void): void {
    const { clock } = this.#backoff;
    const dueAt = Math.max(clock.now(), this.#notBefore);
    const run = (): void => {
      this.#notBefore = this.#backoff.onNotice(dueAt);
      notify();
    };

    if (dueAt > clock.now()) this.#cancel = clock.alarm(run, dueAt - clock.now());
    else run();
  }

  /** Drops a notice that is still waiting. */
  cancel(): void {
    this.#cancel?.();
  }
}

/** The backoff that a notice starts for all later listeners of one resource in one tab. */
export class NoticeBackoff {
  readonly clock: SystemClock;
  readonly #delays = new RestartBackoff();
  #endsAt = -Infinity;

  constructor(clock: SystemClock) {
    this.clock = clock;
  }

  /** Returns when a listener that starts now may be notified. */
  onListen(): number {
    // This listener comes too late to be a reaction to the last notice.
    if (this.clock.now() > this.#endsAt) this.reset();
    return this.#endsAt;
  }

  /** Starts a backoff unless one is running, and returns when it ends. */
  onNotice(at: number): number {
    if (at >= this.#endsAt) {
      // In a loop, each notice comes as soon as the last backoff has ended. A pause resets it.
      this.#delays.onRunEnded(at - this.#endsAt);
      this.#endsAt = this.clock.now() + this.#delays.nextDelayMs(this.clock.random());
    }
    return this.#endsAt;
  }

  /** Makes the next backoff as short as the first. */
  reset(): void {
    this.#delays.reset();
  }
}
