// The caller table: which calls a history contains, and the outcomes that their callers have yet to see.
import { sizeOf } from '../value/json.ts';
import type { CallerRecord, LoggedCall, OpenSnapshot, Snapshot } from './snapshot.ts';

/**
 * The id of a caller's last call in this history, or `null` if the table may have forgotten it. A call
 * of a forgotten caller is never replayed, because losing it is better than running it twice (R8).
 */
export function lastIdOf(
  { horizonTime }: OpenSnapshot,
  record: CallerRecord | undefined,
  time: number,
): number | null {
  return record?.id ?? (horizonTime === 0 || time > horizonTime ? 0 : null);
}

/** The earliest time at which any fork can have run a call. */
export function earliestTimeOf({ sentAt = Infinity, time }: LoggedCall): number {
  return Math.min(sentAt, time);
}

/** Looks records up by instance. */
export function indexCallers({ callers }: Snapshot): Map<string, CallerRecord> {
  return new Map(callers.map((record) => [record.instance, record]));
}

/** The calls that a snapshot certainly lacks. */
export function missingFrom(snapshot: Snapshot, calls: readonly LoggedCall[]): LoggedCall[] {
  const records = indexCallers(snapshot);
  return calls.filter((call) => {
    const lastId = lastIdOf(snapshot, records.get(call.from.instance), earliestTimeOf(call));
    return call.id > (lastId ?? Infinity);
  });
}

export function withRecord<S extends OpenSnapshot>(snapshot: S, record: CallerRecord): S {
  const callers = [...snapshot.callers];
  const at = callers.findLastIndex(({ instance }) => instance === record.instance);
  callers[at < 0 ? callers.length : at] = record;
  return { ...snapshot, callers };
}

/** Rounds up, so that most changes to a record need not mention its time. */
export function roundRecordTime(time: number): number {
  return Math.ceil(time / RECORD_TIME_MS) * RECORD_TIME_MS;
}

/** Drops the outcomes up to each caller's settled id. Returns the same object if there are none. */
export function releaseOutcomes(
  snapshot: OpenSnapshot,
  settledIdOf: (record: CallerRecord) => number,
): OpenSnapshot {
  let result = snapshot;
  for (const record of snapshot.callers) {
    const [oldest] = record.outcomes;
    const settledId = oldest ? settledIdOf(record) : 0;
    if (!oldest || oldest.id > settledId) continue;
    const outcomes = record.outcomes.filter(({ id }) => id > settledId);
    result = withRecord(result, { ...record, outcomes });
  }
  return result;
}

/** Evicts the least recent callers, and records how far back the table can be trusted (R8). */
export function evictCallers(snapshot: OpenSnapshot): OpenSnapshot {
  let { callers, horizon, horizonTime } = snapshot;
  while (callers.length > MAX_CALLER_RECORDS || sizeOf(callers) > MAX_CALLER_TABLE_BYTES) {
    const oldest: CallerRecord = callers.reduce((a, b) => (a.index < b.index ? a : b));
    callers = callers.filter((caller) => caller !== oldest);
    horizon = oldest.index;
    horizonTime = Math.max(horizonTime, oldest.time);
  }
  return { ...snapshot, callers, horizon, horizonTime };
}

const RECORD_TIME_MS = 1000;
export const MAX_CALLER_RECORDS = 1024;
const MAX_CALLER_TABLE_BYTES = 4 * 1024 * 1024;
