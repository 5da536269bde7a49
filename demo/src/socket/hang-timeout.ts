// Follows the library's hang timeout (B7d), which it does not expose.

/** The longer timeout of a leader that has replaced a hung one. It ends with that leader's term. */
export interface Patience {
  readonly timeoutMs: number;
  /** From `Date.now()`. */
  readonly expiresAt: number;
}

export const HANG_TIMEOUT_MS = 3_000;
const MAX_HANG_TIMEOUT_MS = 30_000;
const PATIENCE_MS = 120_000;
/** Without Web Locks, the members detect a hang like a crash, by missing heartbeats. */
const DETECTION_WITHOUT_LOCKS_MS = 8_000;

/** How long the others wait for this leader if it hangs now. */
export function hangTimeoutOf({ patience }: { readonly patience?: Patience | undefined }): number {
  if (!navigator.locks) return DETECTION_WITHOUT_LOCKS_MS;
  return patience && Date.now() < patience.expiresAt ? patience.timeoutMs : HANG_TIMEOUT_MS;
}

/** The patience of a leader whose predecessor was silent for `timeoutMs`. */
export function patienceAfter(timeoutMs: number): Patience {
  return {
    timeoutMs: Math.min(2 * timeoutMs, MAX_HANG_TIMEOUT_MS),
    expiresAt: Date.now() + PATIENCE_MS,
  };
}
