import { sleep } from '../../../base/sleep.ts';
import type { SystemClock } from '../../../platform/system-clock.ts';
import { methodsOf } from '../../service/delegate.ts';
import type { ServiceHandle } from '../../service/handle.ts';
import type { Definition } from '../definition.ts';
import { shouldRetry } from '../fail-options.ts';
import { watchdogOf } from '../watchdog.ts';
import type { Source } from './source.ts';
import type { FeedContext, FeedFactory } from './types.ts';

/** What a leader's connections have in common. */
export interface FeedHost {
  readonly definition: Definition;
  readonly key: string;
  /** The service that runs the main connection, and provides its `status`, calls and backoff. */
  readonly main: ServiceHandle;
  readonly clock: SystemClock;
  /** Logs a mistake in the application's code, once. */
  readonly warn: (message: string) => void;
}

/**
 * What differs between the main connection and an extra one. The owner is responsible for closing
 * the connection when it fails, expires, ends or is replaced.
 */
export interface ConnectionOwner {
  readonly isExtra: boolean;
  /** The server has answered, which limits the next backoff. 0 means the shortest one (H21k). */
  onAnswer(maxBackoffMs: number): void;
  onFail(cause: unknown, retry: boolean): void;
  onExpired(): void;
  onEnd(): void;
  /** Opens a new connection instead, without counting a failure. */
  replace(): void;
}

/** One run of the application's `connect` function, which continues a source's log. */
export class Connection {
  readonly owner: ConnectionOwner;
  /** The cursor that it has started from. */
  readonly after: string | undefined;
  /** The wall time at which it began to connect. */
  readonly startedAt: number;
  /** The wall time at which it last showed life, by opening or with an event. */
  heardAt: number | undefined;
  /** When to replace it, on the monotonic clock. Any sign of life cancels that (H21m). */
  replaceAt = Infinity;
  hasWatchdog = false;
  readonly #host: FeedHost;
  readonly #source: Source;
  readonly #controller = new AbortController();
  #isClosing = false;
  /** When the application's function resolved, on the monotonic clock. */
  #openedAt = Infinity;

  constructor(host: FeedHost, source: Source, owner: ConnectionOwner) {
    this.#host = host;
    this.#source = source;
    this.owner = owner;
    this.after = source.log.head;
    this.startedAt = host.clock.wallNow();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether it is opening or open. */
  get isActive(): boolean {
    return !this.#isClosing && !this.signal.aborted;
  }

  /** Whether it has brought a new event. */
  get hasAdvanced(): boolean {
    return this.#source.log.head !== this.after;
  }

  /** Resolves to the application's methods. */
  async open(): Promise<object> {
    const connect = this.#host.definition.factory as unknown as FeedFactory<unknown>;
    const result = await connect(this.#createContext());

    // A short response can open and end in one task, so this counts even after `fail()`.
    this.#openedAt = this.#host.clock.now();
    this.#onLife();
    this.owner.onAnswer(POLL_MS);
    return methodsOf(result, this.signal);
  }

  close(reason: unknown): void {
    this.#controller.abort(reason);
  }

  readonly fail: FeedContext['fail'] = (cause, options) => {
    this.#finish(() => this.owner.onFail(cause, shouldRetry(options)));
  };

  /** Whether the server has finished repeating the events up to `after`, as many do at first. */
  get #hasReplayed(): boolean {
    return this.hasAdvanced || this.#host.clock.now() >= this.#openedAt + REPLAY_MS;
  }

  #createContext(): FeedContext {
    const { key, clock } = this.#host;
    const { owner, after, signal, fail } = this;
    const controls = { fail, sleep: (ms: number) => sleep(clock, ms, signal) };
    const emit = this.#source.createEmit(() => this.#hasReplayed);

    return {
      ...controls,
      key,
      after,
      signal,
      isExtra: owner.isExtra,
      expired: () => this.#finish(() => owner.onExpired()),
      end: () => this.#finish(() => owner.onEnd()),
      emit: (...args) => {
        if (!this.isActive) return;
        const hadAdvanced = this.hasAdvanced;
        this.#onLife();
        emit(...args);
        if (this.hasAdvanced && !hadAdvanced) owner.onAnswer(0);
      },
      watchdog: (ms) => {
        const alive = watchdogOf(controls, clock)(ms);
        this.hasWatchdog = true;
        return alive;
      },
    };
  }

  #onLife(): void {
    this.heardAt = this.#host.clock.wallNow();
    this.replaceAt = Infinity;
  }

  /**
   * Only the first outcome counts. A socket reports its close during or after the cleanup, which
   * would otherwise turn an end into a failure, or take down the connection that replaced it.
   */
  #finish(report: () => void): void {
    if (!this.isActive) return;
    this.#isClosing = true;
    report();
  }
}

/**
 * The longest backoff after a connection that opened, because some servers end every response.
 * With jitter, this is at most the 3 s that an `EventSource` waits.
 */
const POLL_MS = 2500;
/** Longer than a server needs to start its replay. */
const REPLAY_MS = 15_000;
