import { ALARM_CLOCK, type DoyenError, setDeadline, withResolvers } from '@doyen/core/internal';
import { timeoutError } from './endpoint.ts';

interface Attempt {
  /** Settles when the attempt ends, or rejects once it is overdue. */
  readonly outcome: Promise<void>;
  /** Whether it has taken 10 s. It goes on, because it may only be slow. */
  isOverdue: boolean;
}

/** Runs the attempts to save, and remembers how the last ones went. */
export class Attempts {
  current: Attempt | undefined;
  /** The failure to show. Set until saving works again, here or on another member. */
  error: DoyenError | undefined;
  /** How many of this page's own attempts have failed in a row. */
  failureCount = 0;
  /** When the last attempt ended, and how long it took. */
  last: { readonly endedAt: number; readonly durationMs: number } | undefined;
  /** Whether another member has saved since this page's last failure. */
  #isExcused = false;
  readonly #save: () => Promise<void>;
  readonly #onChange: () => void;

  /** @param save - Rejects only with a `DoyenError`. */
  constructor(save: () => Promise<void>, onChange: () => void) {
    this.#save = save;
    this.#onChange = onChange;
  }

  /**
   * Starts an attempt, unless one is running. One that is overdue is replaced, or a lost request
   * would hold up `flush()` although the server is well. A caller may ignore the outcome.
   */
  start(): Promise<void> {
    if (this.current && !this.current.isOverdue) return this.current.outcome;

    const { promise: outcome, resolve, reject } = withResolvers<void>();
    // `error` reports a failure that nobody awaits.
    outcome.catch(() => undefined);
    this.current = { outcome, isOverdue: false };
    void this.#run(this.current, reject).then(resolve);
    return outcome;
  }

  /**
   * Hides the last failure and the next one, because another member is saving. A page that is
   * logged out would otherwise alternate between `error` and `saved` while the others type.
   */
  excuse(): void {
    this.#isExcused = this.error !== undefined || this.failureCount > 0;
    this.error = undefined;
  }

  async #run(attempt: Attempt, reject: (error: DoyenError) => void): Promise<void> {
    const startedAt = performance.now();
    const onOverdue = (): void => {
      attempt.isOverdue = true;
      const error = timeoutError();
      reject(error);
      if (!this.#isExcused) this.error = error;
      this.#onChange();
    };
    const cancelDeadline = setDeadline(onOverdue, SLOW_MS, ALARM_CLOCK);

    const error = await this.#save().catch((failure: DoyenError) => failure);
    cancelDeadline();
    if (error) reject(error);
    if (attempt !== this.current) return;

    this.current = undefined;
    this.last = { endedAt: performance.now(), durationMs: performance.now() - startedAt };
    this.failureCount = error ? this.failureCount + 1 : 0;
    this.error = error && !this.#isExcused ? error : undefined;
    this.#isExcused = false;
    this.#onChange();
  }
}

const SLOW_MS = 10_000;
