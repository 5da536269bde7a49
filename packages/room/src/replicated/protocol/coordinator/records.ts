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
  const { snapshot, outcome } = execution;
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
  if ('error' in outcome && call.error === undefined) record.undoneId = id;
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
  const isAhead = call.time > now && mayBeDatedAhead(execution);
  return roundRecordTime(isAhead ? Math.min(call.time, now + MAX_FORK_SKEW_MS) : now);
}

/**
 * Any visitor can send replays without an effect. If these could fill the table with pinned
 * records, some would be forgotten early, and move the horizon ahead after all (R8a).
 */
function mayBeDatedAhead({ snapshot, hasChanged }: Execution): boolean {
  const pinned = snapshot.callers.filter((record) => isPinned(record, snapshot.time));
  return pinned.length < MAX_PINNED_RECORDS || hasChanged?.() === true;
}

const MAX_FORK_SKEW_MS = 86_400_000;
const MAX_PINNED_RECORDS = 64;
