import type { Clock } from '../../../base/clock.ts';
import { DoyenError, type DoyenErrorCode } from '../../../base/error.ts';
import { sleep } from '../../../base/sleep.ts';
import { describeThrown } from '../../../base/thrown.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import { RestartBackoff } from '../../../node/restart-backoff.ts';
import { methodsOf, toPostedError } from '../../service/delegate.ts';
import type { HostContext } from '../definition.ts';
import { shouldRetry } from '../fail-options.ts';
import { watchdogOf } from '../watchdog.ts';
import { EventLog, type IsBefore } from './event-log.ts';
import { Source, type SourceOwner } from './source.ts';
import type { FeedContext, FeedFactory } from './types.ts';

/** What every connection needs, for as long as one main connection lasts. */
export interface FeedRun {
  /** Names the feed in errors. */
  readonly label: string;
  readonly context: HostContext;
  readonly clock: Clock & { wallNow(): number; random(): number };
  readonly connect: FeedFactory<unknown>;
  readonly compare: ((a: string, b: string) => number) | undefined;
}

export interface ExtraOwner extends SourceOwner {
  /** An extra source has failed or closed, so nothing should wait for it any longer. */
  onExtraEnd(): void;
}

/**
 * The listeners at a cursor that no other source has. Unless one reaches that cursor soon, this
 * opens an extra connection for them, and reopens it after a failure (H21f, H21h).
 */
export class ExtraSource extends Source {
  /** The cursor with which its first listener arrived. */
  readonly start: string;
  readonly createdAt: number;
  /** How long it gives the other connections to reach its cursor. */
  readonly graceMs: number;
  /**
   * - `waiting`: another connection is expected to pass its cursor.
   * - `scheduled`: it is about to connect.
   * - `running`: its connection is opening or open.
   * - `failed`: it connects again after a backoff.
   */
  status: 'waiting' | 'scheduled' | 'running' | 'failed' | 'closed' = 'waiting';
  /** Whether the cursor may be invalid, so that it must not wait for another connection. */
  isSuspect: boolean;
  readonly #run: FeedRun;
  readonly #owner: ExtraOwner;
  readonly #backoff = new RestartBackoff();
  /** Cleared once it has failed, or it would be reported again for every event. */
  #compare: FeedRun['compare'];
  /** Controls the signal of the latest connection. */
  #controller: AbortController | undefined;
  /** Cancels whichever is pending: the next connection, its deadline or the check for silence. */
  #cancelAlarm: (() => void) | undefined;

  constructor(
    { start, graceMs, isSuspect }: Pick<ExtraSource, 'start' | 'graceMs' | 'isSuspect'>,
    run: FeedRun,
    owner: ExtraOwner,
  ) {
    super(new EventLog(start), owner);
    this.start = start;
    this.graceMs = graceMs;
    this.isSuspect = isSuspect;
    this.createdAt = run.clock.now();
    this.#run = run;
    this.#owner = owner;
    this.#compare = run.compare;
  }

  /** Connects after a delay, unless that is already under way. */
  schedule(delayMs: number): void {
    if (this.status !== 'waiting') return;
    this.status = 'scheduled';
    this.#setAlarm(() => void this.#connect(), delayMs);
  }

  /** Undoes `schedule()`, unless the connection has started. */
  unschedule(): void {
    if (this.status !== 'scheduled') return;
    this.status = 'waiting';
    this.#cancelAlarm?.();
  }

  close(reason?: unknown): void {
    this.status = 'closed';
    this.#cancelAlarm?.();
    this.#owner.onExtraEnd();
    this.#controller?.abort(
      reason ?? new DoyenError('canceled', 'The extra connection is no longer needed.'),
    );
  }

  /** Whether it has yet to make its first connection. */
  get isPending(): boolean {
    return this.status === 'waiting' || this.status === 'scheduled';
  }

  /** Without a working `compare`, nothing is known to precede anything, so the server is asked. */
  readonly isBefore: IsBefore = (a, b) => {
    const compare = this.#compare;
    if (!compare || a === undefined || b === undefined) return false;

    try {
      const order = compare(a, b);
      if (typeof order === 'number' && !Number.isNaN(order)) return order < 0;
      throw new TypeError(`it must return a number, as for sort(), got ${formatValue(order)}`);
    } catch (cause) {
      this.#compare = undefined;
      this.#report('callback-failed', `compare(${formatValue(a)}, ${formatValue(b)})`, cause);
      return false;
    }
  };

  async #connect(): Promise<void> {
    const { clock, connect } = this.#run;
    const { openTimeoutMs } = this.#run.context;
    this.status = 'running';
    this.#controller = new AbortController();
    const context = this.#createContext(this.#controller.signal);
    const { signal, fail } = context;

    this.#setAlarm(() => {
      const message = `it did not open within ${formatDuration(openTimeoutMs)}. Raise openTimeoutMs, or call expired() if isExtra is set and the server allows only one connection.`;
      fail(new DoyenError('timeout', message));
    }, openTimeoutMs);

    try {
      // Only the main connection serves calls, so this just registers a cleanup function.
      methodsOf(await connect(context), signal);
    } catch (error) {
      fail(error);
    }
    if (signal.aborted) return;

    const openedAt = clock.now();
    signal.addEventListener('abort', () => this.#backoff.onRunEnded(clock.now() - openedAt));
    this.#watchForSilence();
  }

  /** Each callback checks `signal`, or a late one would affect the connection that replaced it. */
  #createContext(signal: AbortSignal): FeedContext {
    const { clock, context: main } = this.#run;
    const controls: Pick<FeedContext, 'sleep' | 'fail' | 'expired'> = {
      sleep: (ms) => sleep(clock, ms, signal),
      fail: (error, options) => {
        if (signal.aborted) return;
        if (shouldRetry(options)) this.#fail(error);
        else main.fail(error, options);
      },
      expired: () => {
        if (signal.aborted) return;
        this.broadcast({ type: 'expired', cursor: this.log.head });
        this.close();
      },
    };

    return {
      ...controls,
      key: main.key,
      after: this.log.head,
      isExtra: true,
      signal,
      emit: this.createEmit(signal),
      watchdog: watchdogOf(controls, clock),
    };
  }

  #fail(cause: unknown): void {
    const code = cause instanceof DoyenError ? cause.code : 'resource-failed';
    const error = this.#report(code, 'an extra connection', cause);
    this.status = 'failed';
    this.#owner.onExtraEnd();
    this.#controller?.abort(error);

    // An abort listener may have closed the whole feed.
    if (this.status !== 'failed') return;
    const delayMs = this.#backoff.nextDelayMs(this.#run.clock.random());
    this.#setAlarm(() => void this.#connect(), delayMs);
  }

  /** Connections meet at an event's cursor, so on a quiet feed every tab could keep its own. */
  #watchForSilence(): void {
    const { head } = this.log;
    this.#setAlarm(() => {
      if (this.log.head !== head) this.#watchForSilence();
      else if (!this.#run.compare) this.#owner.warn(SILENT_EXTRA);
    }, this.#run.context.openTimeoutMs);
  }

  #setAlarm(callback: () => void, delayMs: number): void {
    this.#cancelAlarm?.();
    this.#cancelAlarm = this.#run.clock.alarm(callback, delayMs);
  }

  #report(code: DoyenErrorCode, subject: string, cause: unknown): DoyenError {
    const { label } = this.#run;
    const message = `${label}: ${subject} failed: ${describeThrown(cause)} (see error.cause)`;
    const error = new DoyenError(code, message, { cause });
    this.broadcast({ type: 'error', cursor: this.log.head, error: toPostedError(error, label) });
    return error;
  }
}

const SILENT_EXTRA =
  "an extra connection stays open until the next event, because a listener's cursor is not one that the main connection has seen. Return the last event's cursor from onGap, or pass the compare option if cursors only grow.";
