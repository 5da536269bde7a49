import type { Clock } from '../base/clock.ts';
import type { Lifecycle } from '../base/link.ts';

/**
 * Everything that the runtime asks of its surroundings. The browser and Node get `systemHost()`,
 * the simulator its own, so that the same runtime runs in virtual time.
 */
export interface Host extends Clock {
  /** Monotonic milliseconds that also advance while the machine sleeps. */
  now(): number;
  /** Wall-clock milliseconds: stamps `startedAt`, and tells which epochs can have been reached. */
  wallNow(): number;
  /** Uniform in [0, 1). */
  random(): number;
  /** Reports page lifecycle to the one node of this host, until `signal` aborts. */
  watchLifecycle(listener: (kind: Lifecycle) => void, signal: AbortSignal): void;
}

/** Longer delays overflow, and fire at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;
