import type { Connection, FeedHost } from './connection.ts';
import type { Doubt } from './messages.ts';

/**
 * Replaces connections that may have died without closing (H21m).
 *
 * A tab with a connection of its own gets a new one whenever it begins to listen, so a reload cures
 * a dead socket. A shared connection must instead show life after that moment, or be replaced.
 */
export class Repairs {
  readonly #host: FeedHost;
  readonly #getConnections: () => (Connection | undefined)[];
  #repairedAt = -Infinity;
  #cancelReview: (() => void) | undefined;

  constructor(host: FeedHost, getConnections: () => (Connection | undefined)[]) {
    this.#host = host;
    this.#getConnections = getConnections;
  }

  /** Sets a deadline for each connection that has shown no life since the doubt arose. */
  add({ since, isUrgent }: Doubt): void {
    const { clock } = this.#host;
    for (const connection of this.#candidates) {
      // An attempt that has yet to open is left to `openTimeoutMs`, unless the doubt is urgent.
      const heardAt = connection.heardAt ?? (isUrgent ? connection.startedAt : Infinity);
      if (heardAt >= since) continue;

      const silentMs = Math.max(0, clock.wallNow() - heardAt);
      const waitMs = isUrgent ? 0 : MAX_SILENCE_MS - silentMs;
      connection.replaceAt = Math.min(connection.replaceAt, clock.now() + waitMs);
    }

    this.#review();
  }

  close(): void {
    this.#cancelReview?.();
  }

  /**
   * A watchdog knows whether its connection is alive. Replacing a healthy one can do harm, because
   * the login may have expired since it opened.
   */
  get #candidates(): Connection[] {
    return this.#getConnections()
      .filter((connection) => connection !== undefined)
      .filter(({ isActive, hasWatchdog }) => isActive && !hasWatchdog);
  }

  #review(): void {
    const { clock, main } = this.#host;
    this.#cancelReview?.();
    const doubted = this.#candidates.filter(({ replaceAt }) => replaceAt < Infinity);
    if (doubted.length === 0) return;

    const firstDeadline = Math.min(...doubted.map(({ replaceAt }) => replaceAt));
    const dueAt = Math.max(firstDeadline, this.#repairedAt + MIN_INTERVAL_MS);
    const waitMs = Math.max(dueAt - clock.now(), main.hasCalls ? CALLS_RECHECK_MS : 0);
    if (waitMs > 0) {
      this.#cancelReview = clock.alarm(() => this.#review(), Math.ceil(waitMs));
      return;
    }

    // All are replaced together, or each would have to wait for the interval after the last.
    this.#repairedAt = clock.now();
    for (const { owner } of doubted) owner.replace();
  }
}

/** Users reload a page whose connection has died, and expect that to help immediately. */
export function hasJustReloaded(): boolean {
  const [navigation] = performance.getEntriesByType?.('navigation') ?? [];
  return Object(navigation).type === 'reload' && performance.now() < RELOAD_MS;
}

/** How long a doubted connection may be silent, unless the doubt is urgent. */
const MAX_SILENCE_MS = 25_000;
/** Without this pause, a page that reloads in a loop would keep a slow replay from starting. */
const MIN_INTERVAL_MS = 25_000;
const CALLS_RECHECK_MS = 500;
const RELOAD_MS = 30_000;
