import { type DoyenError, SYSTEM_CLOCK, setDeadline, withResolvers } from '@doyen/core/internal';
import { type PostOptions, retryAfterMs, timeoutError } from './endpoint.ts';

interface Attempt {
  /** Settles when the attempt ends, or rejects once it is overdue. */
  readonly outcome: Promise<void>;
  /** Whether it has taken 10 s. It goes on, because it may only be slow. */
  isOverdue: boolean;
}

/** How an attempt has ended. Times are readings of `performance.now()`. */
interface Result {
  readonly endedAt: number;
  readonly durationMs: number;
  /** Its failure, even if that is not shown. */
  readonly error: DoyenError | undefined;
  readonly retryAfterMs: number;
}

/** Runs the attempts to save, and remembers how the last ones went. */
export class Attempts {
  current: Attempt | undefined;
  /** The failure to show. Set until saving works again, here or on another member. */
  error: DoyenError | undefined;
  /** How many of this page's own attempts have failed in a row. */
  failureCount = 0;
  last: Result | undefined;
  /** Whether another member has saved since this page's last failure. */
  #isExcused = false;
  readonly #save: (options: PostOptions) => Promise<void>;
  readonly #onChange: () => void;

  /** @param save - Rejects only with a `DoyenError`. */
  constructor(save: (options: PostOptions) => Promise<void>, onChange: () => void) {
    this.#save = save;
    this.#onChange = onChange;
  }

  /**
   * Starts an attempt, unless one is running. One that is overdue is replaced, or a lost request
   * would hold up `flush()` although the server is well. A caller may ignore the outcome.
   */
  start(options: PostOptions = {}): Promise<void> {
    if (this.current && !this.current.isOverdue) return this.current.outcome;

    const { promise: outcome, resolve, reject } = withResolvers<void>();
    // `error` reports a failure that nobody awaits.
    outcome.catch(() => undefined);
    this.current = { outcome, isOverdue: false };
    void this.#run(this.current, options, reject).then(resolve);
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

  async #run(
    attempt: Attempt,
    options: PostOptions,
    reject: (error: DoyenError) => void,
  ): Promise<void> {
    const startedAt = performance.now();
    const onOverdue = (): void => {
      attempt.isOverdue = true;
      const error = timeoutError();
      reject(error);
      if (!this.#isExcused) this.error = error;
      this.#onChange();
    };
    const cancelDeadline = setDeadline(onOverdue, SLOW_MS, SYSTEM_CLOCK);

    const error = await this.#save(options).then(
      () => undefined,
      (failure: DoyenError) => failure,
    );
    cancelDeadline();
    if (error) reject(error);
    if (attempt !== this.current) return;

    this.current = undefined;
    const endedAt = performance.now();
    this.last = {
      endedAt,
      durationMs: endedAt - startedAt,
      error,
      retryAfterMs: retryAfterMs(error),
    };
    this.failureCount = error ? this.failureCount + 1 : 0;
    this.error = error && !this.#isExcused ? error : undefined;
    this.#isExcused = false;
    this.#onChange();
  }
}

const SLOW_MS = 10_000;
