import type { SimPlatform } from '../../../../src/testing/simulator/sim-platform.ts';
import { numbersOf, type Outcome, type Server, WATCHDOG_MS } from './server.ts';

/**
 * What a tab would show without Doyen: a snapshot, and then an `EventSource` of its own. That
 * reconnects from its last id after 3 s, and gives up on a 204 or a 401. Like a careful app, this
 * also replaces a connection that may be dead, either with a watchdog or on `online`.
 */
export class Control {
  /** The last event that it shows. */
  latest = 0;
  readonly #server: Server;
  readonly #platform: SimPlatform;
  readonly #hasWatchdog: boolean;
  #cursor: string | undefined;
  #isClosed = false;
  #controller = new AbortController();
  /** Cancels the watchdog or the next attempt, whichever is pending. */
  #cancelAlarm: (() => void) | undefined;

  constructor(server: Server, platform: SimPlatform, hasWatchdog: boolean, saved?: number) {
    this.#server = server;
    this.#platform = platform;
    this.#hasWatchdog = hasWatchdog;
    void this.#load(saved);
  }

  onOnline(): void {
    if (!this.#hasWatchdog && this.#cursor !== undefined) this.#connect();
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  async #load(saved?: number): Promise<void> {
    this.#cursor = undefined;
    if (this.#isClosed) return;

    try {
      const { latest, cursor } = await this.#server.snapshot(this.#platform, saved);
      this.latest = latest;
      this.#cursor = String(cursor);
      this.#connect();
    } catch {
      this.#setAlarm(() => void this.#load(saved), RETRY_MS);
    }
  }

  #connect(): void {
    if (this.#isClosed) return;
    this.#disconnect();
    this.#controller = new AbortController();

    const resetWatchdog = () => this.#setAlarm(() => this.#connect(), WATCHDOG_MS);
    if (this.#hasWatchdog) resetWatchdog();

    this.#server.request({
      kind: 'control',
      platform: this.#platform,
      after: this.#cursor,
      signal: this.#controller.signal,
      onPing: this.#hasWatchdog ? resetWatchdog : undefined,
      onMessage: (message, cursor) => {
        this.latest = Math.max(...numbersOf(message));
        this.#cursor = String(cursor);
      },
      onClose: (outcome) => this.#onClose(outcome),
    });
  }

  #onClose(outcome: Outcome): void {
    this.#disconnect();
    if (outcome === 'finished' || outcome === 'unauthorized') this.close();
    else if (outcome === 'expired') void this.#load();
    else this.#setAlarm(() => this.#connect(), RETRY_MS);
  }

  #disconnect(): void {
    this.#cancelAlarm?.();
    this.#controller.abort();
  }

  #setAlarm(callback: () => void, delayMs: number): void {
    this.#cancelAlarm?.();
    this.#cancelAlarm = this.#platform.alarm(callback, delayMs);
  }
}

/** Chromium's default. */
const RETRY_MS = 3000;
