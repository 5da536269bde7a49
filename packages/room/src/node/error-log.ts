/// <reference lib="esnext.collection" />
import { inspect } from 'node:util';
import { FaultWarnings } from '@doyen/core/internal';
import { NO_ROOM, reporterOf } from '../server/options.ts';
import type { AnyOptions } from '../server/types.ts';
import { REFUSED_ORIGIN } from '../server/upgrade-request.ts';
import { REFUSED_REQUEST } from './mistakes.ts';
import { findOutage } from './storage.ts';

/** Passes a process's errors to `onError`, without the repetitions that would flood a log (D34). */
export class ErrorLog {
  readonly #report: ReturnType<typeof reporterOf>;
  /**
   * The errors that were reported since `clear()`, each with the rooms that it was reported for.
   * During an outage, every reconnect fails in the same way, which would flood the log.
   */
  readonly #reported = new Map<string, Set<string | undefined>>();
  readonly #refusals = new FaultWarnings();

  constructor(options: Pick<AnyOptions, 'onError'>) {
    this.#report = reporterOf(options);
  }

  readonly report = (error: unknown, context = NO_ROOM): void => {
    try {
      const outage = findOutage(error);
      if (outage) this.#reportByMessage(outage, NO_ROOM);
      else this.#reportByMessage(error, context);
    } catch {
      // A hook can throw anything, including a value whose message cannot be read.
      this.#reportOnce('unreadable', error, context);
    }
  };

  /** Forgets what has been reported, so that a lasting problem appears in the log again. */
  clear(): void {
    this.#reported.clear();
  }

  #reportByMessage(error: unknown, context: typeof NO_ROOM): void {
    const { code, message } = Object(error);
    // The message of a refusal quotes the request. A client could make each one different, and get
    // past the check for duplicates below, so refusals also have a rate limit.
    const isRefusal = code === REFUSED_ORIGIN || code === REFUSED_REQUEST;
    if (isRefusal && !this.#refusals.admit({ code, message }, performance.now())) return;

    const key = error instanceof Error ? `${message} ${code}` : inspect(error);
    this.#reportOnce(key, error, context);
  }

  #reportOnce(key: string, error: unknown, context: typeof NO_ROOM): void {
    const rooms = this.#reported.getOrInsertComputed(key, () => new Set());
    if (rooms.has(context.roomId) || rooms.size >= MAX_REPORTED_ROOMS) return;

    rooms.add(context.roomId);
    this.#report(error, context);
  }
}

/**
 * The number of rooms for which the same error is reported. Without a limit, a client that can make
 * `authorize` throw could flood the log by making up room names.
 */
const MAX_REPORTED_ROOMS = 100;
