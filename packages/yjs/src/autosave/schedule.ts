/** What a page's next request depends on. Times are readings of `performance.now()`. */
export interface ScheduleFacts {
  /** Whether the page is the leader, or nobody else would save for it. */
  readonly isInCharge: boolean;
  /** The page's own number in [0, 1), so that one page's receipt spares the others a request. */
  readonly jitter: number;
  /** Its last attempt, if it has made one. */
  readonly last:
    | { readonly endedAt: number; readonly durationMs: number; readonly retryAfterMs: number }
    | undefined;
  /** How many attempts in a row have failed. */
  readonly failureCount: number;
  /** Whether the last attempt's edits were too large, and nothing has been deleted since. */
  readonly isStillTooLarge: boolean;
  /** If the document is closed, how many closed documents are waiting in its backlog. */
  readonly closedCount: number;
  /** When the oldest unsaved edit reached the page, if there is one. */
  readonly unsavedSince: number | undefined;
  /** When the last receipt arrived, from the server or from a member. */
  readonly receiptAt: number;
}

/**
 * Returns when a page sends its next request (Y52). All pages follow one rule, but those that are
 * not in charge wait longer, so the leader's receipt normally leaves them nothing to do.
 */
export function nextRequestAt(facts: ScheduleFacts): number {
  const { isInCharge, jitter, last, failureCount, closedCount, unsavedSince, receiptAt } = facts;
  const patienceMs = isInCharge ? 0 : PATIENCE_MS + jitter * SAVE_MS;

  // The first request loads the document, and does not wait for an election.
  if (!last) return -Infinity;

  if (failureCount > 0) {
    const maxMs = facts.isStillTooLarge ? MAX_TOO_LARGE_RETRY_MS : MAX_RETRY_MS;
    const backoffMs = Math.min(SAVE_MS * 2 ** failureCount, maxMs);
    // No document is given up, so they slow down instead of flooding an endpoint that is failing.
    const crowding = Math.max(1, closedCount / MAX_CLOSED_AT_FULL_RATE);
    const askedMs = Math.min(last.retryAfterMs, MAX_RETRY_AFTER_MS);
    return last.endedAt + Math.max(backoffMs * crowding, askedMs) + patienceMs;
  }

  if (unsavedSince === undefined) return Math.max(last.endedAt, receiptAt) + POLL_MS + patienceMs;

  // This counts from the oldest unsaved edit instead of the last receipt. A leader that never gets
  // this page's edit would otherwise postpone its saving forever.
  const dueAt = Math.max(last.endedAt, unsavedSince) + SAVE_MS + patienceMs;

  // A slow server makes the leader's receipts late. If every page then kept saving, their requests
  // would keep it slow, so they rest after a slow attempt.
  const restMs = isInCharge ? 0 : Math.min(REST_FACTOR * last.durationMs, MAX_REST_MS);
  return Math.max(dueAt, last.endedAt + restMs);
}

const SAVE_MS = 1000;
/** Leaves time for the leader's request, and for its receipt to arrive. */
const PATIENCE_MS = 2000;
/** An idle page still fetches what was saved by people whom no member can reach. */
const POLL_MS = 10_000;
const MAX_RETRY_MS = 8000;
/** Every page repeats such a request, and each makes the server load its largest document. */
const MAX_TOO_LARGE_RETRY_MS = 60_000;
/** A proxy's maintenance page may ask for hours, and be gone in minutes. */
const MAX_RETRY_AFTER_MS = 300_000;
const MAX_CLOSED_AT_FULL_RATE = 100;
const REST_FACTOR = 4;
const MAX_REST_MS = 15_000;
