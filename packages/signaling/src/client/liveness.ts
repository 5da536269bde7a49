import { Alarm } from '@doyen/core/internal';

// A socket that stays silent this long after a ping is dead, even if it still looks open.
const PONG_TIMEOUT_MS = 10_000;

interface Probe {
  readonly timeoutMs: number;
  readonly onTimeout: () => void;
  readonly onAnswer: (() => void) | undefined;
}

/** Tracks the pings that the current socket has yet to answer. */
export class Liveness {
  readonly #ping: () => void;
  /**
   * The deadline of the oldest unanswered heartbeat. Any message clears it. Later pings must not
   * restart it, or it would never expire with an interval shorter than `PONG_TIMEOUT_MS`.
   */
  #pongTimeout: Alarm | undefined;
  /**
   * The calls of `probe()` since the last message. They share one ping, but each has its own
   * deadline, so that a patient caller does not delay an urgent one. Any message answers them all,
   * and a disconnect discards them without calling `onAnswer`.
   */
  readonly #probes: (Probe & { timeout: Alarm })[] = [];

  constructor(ping: () => void) {
    this.#ping = ping;
  }

  heartbeat(onTimeout: () => void): void {
    this.#ping();
    this.#pongTimeout ??= new Alarm(onTimeout, PONG_TIMEOUT_MS);
  }

  probe(probe: Probe): void {
    if (this.#probes.length === 0) this.#ping();
    this.#probes.push({ ...probe, timeout: new Alarm(probe.onTimeout, probe.timeoutMs) });
  }

  /** Cancels every deadline, and returns the probes that were waiting. */
  clear(): readonly Probe[] {
    this.#pongTimeout?.cancel();
    this.#pongTimeout = undefined;
    for (const { timeout } of this.#probes) timeout.cancel();
    return this.#probes.splice(0);
  }
}
