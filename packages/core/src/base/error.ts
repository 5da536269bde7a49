import type { FailureCode, TermEndReason } from './reasons.ts';

/**
 * What went wrong, for code to switch on.
 *
 * - `left`: the node has left, so what was asked of it can no longer happen.
 * - `leadership-lost`: the term is over, or could not be confirmed.
 * - `not-leader`: only the leader can do this; nothing changed.
 * - `transfer-failed`: the target did not take over; this node still leads.
 * - `leader-lost`: the leader was lost while it answered a call, which may have been carried out.
 * - `timeout`: no leader answered a call in time; it may have been carried out.
 * - `method-not-found`: the leader's service has no such method. It may run another version of your app.
 * - `service-not-found`: the leader has not defined the service. The call did not run.
 * - `service-closed`: the `signal` that was passed to `service()` has aborted.
 * - `scope-closed`: the `withLeader()` callback ended before the call did.
 * - `canceled`: the reason of `call.signal` when the caller has stopped waiting or has disappeared.
 * - `reentrant`: a strategy called back into the node; nothing changed.
 * - `unsupported`: the platform lacks what a transport needs; the node was not made.
 * - `storage-corrupt`: what a store holds is no record of this node; nothing was overwritten.
 * - `storage-conflict`: another node has written the same record; nothing was overwritten.
 * - `bad-token`: a fence got a token that names no term, or an epoch that no cluster can have reached;
 *   nothing changed.
 * - `busy`: too many calls or effects wait already; nothing changed.
 * - `fence-failed`: a fence refused for another reason than the token, or gave no answer of a fence.
 * - `voters-refused`: a rule forbids the change of the voters; see `VotersRefusedError`.
 * - `duplicate-id`: another node uses this id, so this node's `state` became `failed`.
 * - `storage-cleared`: the data of the site were cleared while this tab was open, so newer tabs do not see it. Its
 *   `state` became `failed`; reload the page.
 * - the reasons of {@link TermEndReason}: `code` of `term.signal.reason`.
 */
export type DoyenErrorCode =
  | 'leadership-lost'
  | 'not-leader'
  | 'transfer-failed'
  | 'leader-lost'
  | 'timeout'
  | 'method-not-found'
  | 'service-not-found'
  | 'service-closed'
  | 'scope-closed'
  | 'canceled'
  | 'reentrant'
  | 'unsupported'
  | 'storage-corrupt'
  | 'voters-refused'
  | 'storage-conflict'
  | 'bad-token'
  | 'busy'
  | 'fence-failed'
  | FailureCode
  | TermEndReason;

/**
 * The one error class of Doyen. Switch on `code`; `message` says what was expected and what came,
 * and `cause` what led to it. Wrong arguments throw `TypeError` or `RangeError` instead, and an
 * aborted `signal` rethrows its own reason.
 */
export class DoyenError extends Error {
  static {
    DoyenError.prototype.name = 'DoyenError';
  }

  readonly code: DoyenErrorCode;

  constructor(code: DoyenErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** The reason with which a term's signal aborts. */
export function termEndedError(epoch: number, reason: TermEndReason): DoyenError {
  return new DoyenError(reason, `term ${epoch} has ended: ${reason}`);
}

/**
 * The epoch reported by a fence's rejection, or `null` for any other value. Applications can bring their
 * own fences, so a rejection is recognized by its fields rather than its class.
 */
export function fencedEpochOf(error: unknown): number | null {
  try {
    const { code, highestEpoch } = Object(error);
    return code === 'fenced' && Number.isSafeInteger(highestEpoch) && highestEpoch > 0
      ? highestEpoch
      : null;
  } catch {
    // Some values cannot be inspected, such as a revoked proxy.
    return null;
  }
}
