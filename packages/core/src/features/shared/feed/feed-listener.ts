import type { Clock } from '../../../base/clock.ts';
import { DoyenError } from '../../../base/error.ts';
import { sleep } from '../../../base/sleep.ts';
import { describeThrown } from '../../../base/thrown.ts';
import { formatValue } from '../../../base/validation.ts';
import { RestartBackoff } from '../../../node/restart-backoff.ts';
import { randomKey } from '../../../platform/random-key.ts';
import { fromPostedError } from '../../service/delegate.ts';
import { Outcome } from '../../service/handle.ts';
import { callListener } from '../call-listener.ts';
import { FEED_METHOD, type FeedResource, labelOf } from '../definition.ts';
import { resourceError } from '../resource-error.ts';
import { onSiteDataCleared } from '../site-data.ts';
import { isCursor } from './cursor.ts';
import type { FeedItem, FeedRequest } from './messages.ts';
import type { FeedListenOptions } from './types.ts';

export interface FeedCallbacks extends FeedListenOptions {
  readonly onEvent: (event: unknown, cursor: string | undefined) => unknown;
}

export type ListenerClock = Pick<Clock, 'alarm'> & { wallNow(): number; random(): number };

/** One `listen()` call: it loads a snapshot, and then streams the events that follow (H21). */
export class FeedListener {
  readonly id = randomKey();
  /**
   * The application has exactly the events up to this cursor. While it is `undefined`, a listener
   * with `onGap` must not open a stream, because that would start at the newest event.
   */
  cursor: string | undefined;
  readonly #resource: FeedResource;
  readonly #callbacks: FeedCallbacks;
  readonly #clock: ListenerClock;
  readonly #backoff = new RestartBackoff();
  /** Ends the running loop, along with its `onGap` or stream. */
  #controller = new AbortController();
  /** Set from the first stream on, so that the feed stays open during a later snapshot. */
  #release: (() => void) | undefined;
  #isExpired = false;
  /** The last cursor that was refused, and how many were. Cleared when the listener advances. */
  #refused: { readonly cursor: string | undefined; readonly count: number } | undefined;
  #loadedAt = 0;
  /** The last error's message. A failure that repeats every 10 s would flood the console. */
  #logged: string | undefined;

  constructor(resource: FeedResource, callbacks: FeedCallbacks, clock: ListenerClock) {
    this.#resource = resource;
    this.#callbacks = callbacks;
    this.#clock = clock;
    this.#start();
  }

  stop(): void {
    this.#controller.abort();
    this.#release?.();
  }

  #start(): void {
    const { signal } = this.#controller;
    onSiteDataCleared(() => signal.aborted || this.#startOver(), signal);
    // React's StrictMode stops its first listener synchronously, so that one loads nothing.
    queueMicrotask(() => void this.#run(signal));
  }

  /** Clearing site data usually means a logout, so neither the cursor nor a load survives it. */
  #startOver(): void {
    const previous = this.#controller;
    this.cursor = undefined;
    this.#refused = undefined;
    this.#isExpired = true;
    this.#controller = new AbortController();
    this.#start();
    previous.abort();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        if (this.cursor === undefined) await this.#load(signal);
        if ((await this.#read(signal)) === 'expired') await this.#onExpired(signal);
      } catch (error) {
        if (signal.aborted) return;
        // The node leaves only when the page unloads, which is not worth an error on every reload.
        if (Object(error).code !== 'left') this.#report(error);
        await this.#backOff(signal);
      }
    }
  }

  async #load(signal: AbortSignal): Promise<void> {
    const { onGap } = this.#callbacks;
    if (!onGap) return;

    let cursor: unknown;
    try {
      cursor = await onGap({ signal, isExpired: this.#isExpired });
    } catch (cause) {
      throw this.#gapError(`failed: ${describeThrown(cause)} (see error.cause)`, { cause });
    }
    signal.throwIfAborted();

    if (!isCursor(cursor)) {
      throw this.#gapError(
        `must return its snapshot's cursor, a string or a number, got ${formatValue(cursor)}. For an empty log, return a cursor from which the server replays everything, such as 0.`,
      );
    }
    this.cursor = String(cursor);
    this.#loadedAt = this.#clock.wallNow();
  }

  /** Delivers events, across reconnects and failovers, until the leader cannot continue. */
  async #read(signal: AbortSignal): Promise<'expired' | 'overflow' | 'ended'> {
    signal.throwIfAborted();
    this.#release ??= this.#resource.retain();

    for await (const items of this.#openStream(signal)) {
      for (const item of items) {
        signal.throwIfAborted();
        if (item.type === 'expired' || item.type === 'overflow') return item.type;
        this.#deliver(item);
      }
    }
    return 'ended';
  }

  #openStream(signal: AbortSignal): AsyncIterable<FeedItem[]> {
    const requestFrom = (after: string | undefined): FeedRequest => ({
      listenerId: this.id,
      after,
      isRetry: after !== undefined && after === this.#refused?.cursor,
      refusals: this.#refused?.count ?? 0,
    });
    // Items may have arrived that are not delivered yet. Resuming from `cursor` would repeat them.
    const resume = (items: FeedItem[]) => requestFrom(items.at(-1)?.cursor);

    const outcome = new Outcome(`${this.#resource.definition.name}.listen()`);
    const args = [requestFrom(this.cursor), { signal, resume, timeoutMs: Infinity }];
    this.#resource.call({ method: FEED_METHOD, args, scope: null, outcome });
    return outcome.result as AsyncIterable<FeedItem[]>;
  }

  #deliver(item: FeedItem): void {
    if (item.cursor !== this.cursor) {
      this.cursor = item.cursor;
      this.#refused = undefined;
      this.#logged = undefined;
    }

    const { onEvent } = this.#callbacks;
    if (item.type === 'event') callListener(() => onEvent(item.event, item.cursor));
    else if (item.type === 'error') this.#report(fromPostedError(item.error, 'listen()'));
  }

  /** @throws if a new snapshot has not helped. */
  async #onExpired(signal: AbortSignal): Promise<void> {
    const { cursor } = this;
    const previous = this.#refused;
    const wasExpired = this.#isExpired;
    const count = previous?.count ?? 0;
    this.cursor = undefined;
    this.#refused = { cursor, count: cursor === previous?.cursor ? count : count + 1 };
    this.#isExpired = true;

    const ageMs = this.#clock.wallNow() - this.#loadedAt;
    if (previous && ageMs < FRESH_MS) {
      throw this.#gapError(
        `returned the cursor ${formatValue(cursor)}, and expired() was called for it too. Return the current position of the server's log, and bypass any cache or saved copy when isExpired is true.`,
      );
    }

    // A server that gives up halfway through every replay must not get a stream of snapshots.
    const wasStable = this.#backoff.onRunEnded(ageMs);
    if (wasExpired && !wasStable) await this.#backOff(signal);
  }

  #backOff(signal: AbortSignal): Promise<void> {
    const delayMs = this.#backoff.nextDelayMs(this.#clock.random());
    // The sleep rejects only if `signal` has aborted, which ends the loop anyway.
    return sleep(this.#clock, delayMs, signal).catch(() => undefined);
  }

  #gapError(problem: string, options?: ErrorOptions): DoyenError {
    const message = `${labelOf(this.#resource.definition)}: onGap ${problem}`;
    return new DoyenError('callback-failed', message, options);
  }

  #report(cause: unknown): void {
    const { onError } = this.#callbacks;
    const error = resourceError(this.#resource.definition, cause);
    if (onError) callListener(() => onError(error));
    else if (error.message !== this.#logged) console.warn('[doyen]', error);
    this.#logged = error.message;
  }
}

/**
 * How long a refusal is blamed on the snapshot. On a quiet feed, a good cursor can expire night
 * after night with no event in between, and that is not an error.
 */
const FRESH_MS = 30_000;
