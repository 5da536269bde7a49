import { DoyenError, type DoyenErrorCode } from '../base/error.ts';
import type { FaultCode } from '../base/fault.ts';
import type { FaultEvent } from './event.ts';
import { ListenerTracker } from './listener-tracker.ts';

const WINDOW_MS = 60_000;
/** Distinct messages logged per fault code and window. */
const MAX_WARNINGS = 5;

/** The faults that report a throw in the application's own code. */
const THROWS: readonly FaultCode[] = [
  'callback-failed',
  'migration-failed',
  'service-failed',
  'timer-failed',
  'work-failed',
];

/** Doyen's own errors that a retry can cure. The application's code only passes them on. */
const OUTAGES: readonly DoyenErrorCode[] = [
  'fence-failed',
  'fenced',
  'interrupted',
  'service-closed',
  'storage-locked',
  'timeout',
  'worker-failed',
];

/** Whether a fault should reach error monitoring, as it would if Doyen had not caught it (J11). */
export function isBug(fault: FaultEvent): boolean {
  // Published declarations would repeat a pattern in the signature, but they lack `isExpected`.
  const { code, cause, isExpected } = fault;
  const isOutage = cause instanceof DoyenError && OUTAGES.includes(cause.code);
  return THROWS.includes(code) && !isOutage && !isExpected;
}

/** Logs the faults that no listener received. */
export class FaultWarnings {
  readonly listeners = new ListenerTracker();
  readonly #windows = new Map<string, { endsAt: number; messages: Set<string> }>();

  /** Call after dispatching `fault`. Returns whether it was logged. */
  warnIfUnhandled(fault: FaultEvent, cluster: string, now: number): boolean {
    if (this.listeners.wasHeard(fault) || !this.admit(fault, now)) return false;
    const { code, message, cause } = fault;
    const text = `[doyen] ${code} in cluster "${cluster}": ${message}\nListen for the node's "fault" event to handle this.`;
    // The text may come from another member, so it must not act as a format string.
    console.warn('%s', text, ...(cause === undefined ? [] : [cause]));
    return true;
  }

  /** Applies the rate limit, and returns whether `fault` may be logged. */
  admit({ code, message }: Readonly<Record<'code' | 'message', string>>, now: number): boolean {
    let window = this.#windows.get(code);
    if (!window || now >= window.endsAt) {
      window = { endsAt: now + WINDOW_MS, messages: new Set() };
      this.#windows.set(code, window);
    }
    if (window.messages.has(message) || window.messages.size >= MAX_WARNINGS) return false;
    window.messages.add(message);
    return true;
  }
}
