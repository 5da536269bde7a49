// What a call leaves in the caller table and in the log.
import type { Execution } from '../actions.ts';
import { isPinned, roundRecordTime } from '../callers.ts';
import { previousIdOf } from '../log.ts';
import type { CallerRecord, LoggedCall } from '../snapshot.ts';

export interface FinishedCall {
  readonly call: LoggedCall;
  readonly isReplay: boolean;
  readonly execution: Execution;
  /** The caller's record before this call. */
  readonly old: CallerRecord | undefined;
}

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

export function callerRecordOf(
  { call, isReplay, execution, old }: FinishedCall,
  reply: Execution['outcome'] | undefined,
): CallerRecord {
  const { id, from } = call;
  const { snapshot } = execution;
  const outcomes = old?.outcomes ?? [];
  const record: Writable<CallerRecord> = {
    ...old,
    instance: from.instance,
    id,
    index: snapshot.index,
    time: Math.max(old?.time ?? 0, recordTimeOf(execution, call)),
    outcomes: reply ? [...outcomes, { id, ...reply }] : outcomes,
  };
  if (!isReplay) return record;

  // Without these marks, a device would miss a loss once the call has left the log (R23).
  const previousId = previousIdOf(call);
  if (previousId > (old?.id ?? 0)) {
    record.undoneId = previousId;
    record.skippedId = previousId;
  }
  if (isUndone(execution, call)) record.undoneId = id;
  return record;
}

export function logEntryOf({ call, isReplay, execution, old }: FinishedCall): LoggedCall {
  const { id, name, input, from, time, sentAt } = call;
  const { outcome } = execution;
  const entry: Writable<LoggedCall> = { id, name, from, time };

  // A call that has failed never runs again, so nothing needs its input (R13c).
  if ('error' in outcome) entry.error = outcome.error;
  else if (input !== undefined) entry.input = input;

  const fingerprint = isReplay ? call.fingerprint : execution.fingerprint?.();
  const previousId = old?.id ?? 0;
  if (fingerprint !== undefined) entry.fingerprint = fingerprint;
  if (sentAt !== undefined) entry.sentAt = sentAt;
  if (previousId !== id - 1) entry.previousId = previousId;
  return entry;
}

/**
 * A replay can come from a fork whose clock is ahead. Its record takes that later time, or a second
 * replay would look like a new call once the caller is forgotten. The limit keeps a wild clock from
 * becoming the horizon, which would shut out every later replay of an unknown caller. See
 * docs/internals/AT-MOST-ONCE.md for the gap that this leaves.
 */
function recordTimeOf(execution: Execution, call: LoggedCall): number {
  const now = execution.snapshot.time;
  const isAhead = call.time > now && mayBeDatedAhead(execution, call);
  return roundRecordTime(isAhead ? Math.min(call.time, now + MAX_FORK_SKEW_MS) : now);
}

/**
 * A visitor who may change nothing must not be able to move the horizon ahead (R8a). A replay that
 * has just failed still needs its time, or a second one could succeed after the user was told of
 * the rollback. Its record is therefore pinned, and the limit leaves room for other callers.
 */
function mayBeDatedAhead(execution: Execution, call: LoggedCall): boolean {
  if (!isUndone(execution, call)) return execution.hasChanged?.() === true;

  const { callers, time } = execution.snapshot;
  return callers.filter((record) => isPinned(record, time)).length < MAX_PINNED_RECORDS;
}

/** Whether a replay has failed, although the call's first run succeeded. */
function isUndone({ outcome }: Execution, call: LoggedCall): boolean {
  return 'error' in outcome && call.error === undefined;
}

const MAX_FORK_SKEW_MS = 86_400_000;
const MAX_PINNED_RECORDS = 64;
