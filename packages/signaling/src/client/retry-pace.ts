import { Backoff } from '@doyen/core/transport';
import { MAX_OUTAGE_RETRY_MS } from '../protocol/protocol.ts';

// Connecting is not enough to reset the backoff: an overloaded server may drop the client right
// away.
const UPTIME_RESET_MS = 10_000;
// Neither an expired permission nor a room migration indicates overload, and a flapping broker
// causes a migration every few seconds (S5).
const PLANNED_UPTIME_RESET_MS = 2_000;
const BACKOFF = { baseMs: 1_000, maxMs: 30_000 };
// About ten minutes' worth. A page that is offline all day must not poll this fast throughout.
const MAX_OUTAGE_RETRIES = 400;
const HURRIED_ATTEMPTS = 4;

/** Decides how soon a client tries again, from how its earlier attempts went. */
export class RetryPace {
  readonly #random: (() => number) | undefined;
  /**
   * Advances on every retry, but not on an immediate reconnect. It is reset only when a
   * connection has lasted, or an outage has ended. If every `ready` reset it, a server that admits
   * clients and then drops them would get no relief.
   */
  readonly #backoff: Backoff;
  /**
   * When the latest `ready` arrived. It measures uptime only in the `ready` state. In any other, it
   * would make each failed attempt look like a lasting connection, and reset the backoff.
   */
  #readyAtMs = 0;
  /**
   * How many times `onUnanswered()` has run since the last `welcome`. Above 0, there is an
   * outage, whose end resets the backoff. Above `MAX_OUTAGE_RETRIES`, retries get the full backoff,
   * so that an offline page does not keep trying every second or two.
   */
  #unansweredCount = 0;
  /**
   * How many more attempts get the short connect timeout. A failed probe refills it, and `welcome`
   * empties it. It must run out, or a network that needs longer than that would never connect.
   */
  #hurriedAttemptsLeft = 0;

  constructor(random: (() => number) | undefined) {
    this.#random = random;
    this.#backoff = new Backoff({ ...BACKOFF, random });
  }

  hurry(): void {
    this.#hurriedAttemptsLeft = HURRIED_ATTEMPTS;
  }

  /** Returns whether the attempt that is starting gets the short connect timeout. */
  takeHurriedAttempt(): boolean {
    if (this.#hurriedAttemptsLeft === 0) return false;
    this.#hurriedAttemptsLeft -= 1;
    return true;
  }

  onWelcome(): void {
    this.#hurriedAttemptsLeft = 0;

    // The outage has run the backoff up to 30 s. A second restart would leave the client away that
    // long.
    if (this.#unansweredCount > 0) this.#backoff.reset();
    this.#unansweredCount = 0;
  }

  onReady(): void {
    this.#readyAtMs = performance.now();
  }

  /** Call this only for a connection that was `ready`. */
  onConnectionEnd({ isPlanned }: { isPlanned: boolean }): void {
    const resetMs = isPlanned ? PLANNED_UPTIME_RESET_MS : UPTIME_RESET_MS;
    if (performance.now() - this.#readyAtMs >= resetMs) this.#backoff.reset();
  }

  /**
   * Returns the longest delay after an attempt that the server did not answer.
   *
   * A leader that is still backing off when the server returns is invisible to a starting node,
   * which then leads beside it (S30). Attempts cost a server that is down nothing, and one that is
   * overloaded answers with a close code, which gets the full backoff.
   */
  onUnanswered(): number {
    const random = this.#random ?? Math.random;
    const isRecent = ++this.#unansweredCount <= MAX_OUTAGE_RETRIES;
    return isRecent ? (MAX_OUTAGE_RETRY_MS * (1 + random())) / 2 : Infinity;
  }

  nextDelayMs(spreadMs: number | undefined): number {
    return this.#backoff.nextDelayMs(spreadMs);
  }
}
