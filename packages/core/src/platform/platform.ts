import type { Clock } from '../base/clock.ts';
import type { FaultCode } from '../base/fault.ts';
import type { Journal } from '../base/journal.ts';
import type { Lifecycle } from '../base/link.ts';

/**
 * The runtime APIs that the mesh engine depends on. Browsers and Node.js use `systemPlatform()`,
 * and the simulator provides its own.
 */
export interface Platform extends Clock {
  /** Monotonic milliseconds that keep advancing during system sleep. */
  now(): number;
  /** Wall-clock milliseconds, for `startedAt` and for checking that epochs are plausible. */
  wallNow(): number;
  /** The simulated device that the node runs on. */
  readonly device?: string;
  /** Opens a journal in the storage of that device. */
  readonly deviceJournal?: ((key: string) => Journal) | undefined;
  /** Uniform in [0, 1). */
  random(): number;
  /** Reports page lifecycle events until `signal` aborts. Each platform serves one node. */
  watchLifecycle(listener: (kind: Lifecycle) => void, signal: AbortSignal): void;
  /** Passes a bug in the application's code to its error monitoring. */
  reportUncaught?(error: unknown): void;
  /** Set by the engine to receive non-fatal problems. */
  onfault?: (code: FaultCode, message: string) => void;
}
