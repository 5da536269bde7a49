import { ALARM_CLOCK, type DoyenError, setDeadline, withResolvers } from '@doyen/core/internal';
import { timeoutError } from './endpoint.ts';

/** Makes one attempt to save at a time, and remembers how the last ones went. */
export class Attempts {
  /** The outcome of the running attempt. It rejects after 10 s, although the attempt goes on. */
  pending: Promise<void> | undefined;
  /** Set from a failure or a timeout until saving works again. */
  error: DoyenError | undefined;
  failureCount = 0;
  endedAt = -Infinity;
  readonly #save: () => Promise<void>;
  readonly #onChange: () => void;

  /** @param save - Rejects only with a `DoyenError`. */
  constructor(save: () => Promise<void>, onChange: () => void) {
    this.#save = save;
    this.#onChange = onChange;
  }

  /** Starts an attempt, unless one is running. A caller may ignore the outcome. */
  start(): Promise<void> {
    if (this.pending) return this.pending;

    const { promise, resolve, reject } = withResolvers<void>();
    // `error` reports a failure that nobody awaits.
    promise.catch(() => undefined);
    this.pending = promise;
    void this.#run(reject).then(resolve);
    return promise;
  }

  /** Forgets the failures, because saving has worked, here or on another member. */
  recover(): void {
    this.error = undefined;
    this.failureCount = 0;
  }

  async #run(reject: (error: DoyenError) => void): Promise<void> {
    const fail = (error: DoyenError): void => {
      this.error = error;
      reject(error);
    };
    const onSlow = (): void => {
      fail(timeoutError());
      this.#onChange();
    };
    const cancelDeadline = setDeadline(onSlow, SLOW_MS, ALARM_CLOCK);

    try {
      await this.#save();
      this.recover();
    } catch (error) {
      this.failureCount += 1;
      fail(error as DoyenError);
    }

    cancelDeadline();
    this.pending = undefined;
    this.endedAt = performance.now();
    this.#onChange();
  }
}

const SLOW_MS = 10_000;
