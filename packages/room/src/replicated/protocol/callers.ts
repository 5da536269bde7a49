// The caller table: which calls a history contains, and the outcomes that their callers have yet to
// see.
//
// Every page load is a new caller, and a device that returns after weeks needs to know about all of
// them. So the table has two parts. Recent callers have records, which a step updates. The others
// are *retired* in groups that never change again, and that take about 24 bytes per caller.
//
// docs/internals/AT-MOST-ONCE.md states the table's invariant, and what depends on it.
import { sizeOf } from '../value/json.ts';
import type {
  CallerRecord,
  CallerTable,
  LoggedCall,
  RetiredCaller,
  RetiredGroup,
} from './snapshot.ts';

export const EMPTY_CALLER_TABLE: CallerTable = {
  callers: [],
  retired: [],
  horizon: 0,
  horizonTime: 0,
};

export function findCaller(table: CallerTable, instance: string): CallerRecord | undefined {
  const record = table.callers.findLast((caller) => caller.instance === instance);
  if (record) return record;
  // A caller that has returned can be retired again, so the newest group counts.
  const group = table.retired.findLast((each) => indexOf(each).has(instance));
  return group && restore(group, indexOf(group).get(instance) as RetiredCaller);
}

/**
 * The records of all callers, except those that were retired with an index up to `skippedIndex`.
 */
export function listCallers(table: CallerTable, skippedIndex: number): CallerRecord[] {
  const groups = table.retired.filter(({ index }) => index > skippedIndex);
  const retired = groups.flatMap((group) => group.callers.map((each) => restore(group, each)));
  const all = [...retired, ...table.callers];
  return [...new Map(all.map((record) => [record.instance, record])).values()];
}

/**
 * The id of a caller's last call in this history, or `null` if the table may have forgotten it. A
 * call of a forgotten caller is never replayed, because losing it is better than running it twice
 * (R8).
 *
 * @param time - The earliest time at which the call in question can have run.
 */
export function lastIdOf(table: CallerTable, instance: string, time: number): number | null {
  return findCaller(table, instance)?.id ?? (remembersSince(table, time) ? 0 : null);
}

/** Whether the table has every caller that has acted at `time` or later. */
export function remembersSince({ horizonTime }: CallerTable, time: number): boolean {
  return horizonTime === 0 || time > horizonTime;
}

/** Whether a history contains a call. `null` if the table may have forgotten its caller. */
export function containsCall(table: CallerTable, call: LoggedCall): boolean | null {
  const earliestTime = Math.min(call.sentAt ?? Infinity, call.time);
  const lastId = lastIdOf(table, call.from.instance, earliestTime);
  return lastId === null ? null : call.id <= lastId;
}

export function withRecord<Table extends CallerTable>(table: Table, record: CallerRecord): Table {
  const callers = [...table.callers];
  const at = callers.findLastIndex(({ instance }) => instance === record.instance);
  callers[at < 0 ? callers.length : at] = record;
  return { ...table, callers };
}

/** Rounds up, so that most changes to a record need not mention its time. */
export function roundRecordTime(time: number): number {
  return Math.ceil(time / RECORD_TIME_MS) * RECORD_TIME_MS;
}

/** Drops the outcomes up to each caller's settled id. Returns the same object if there are none. */
export function releaseOutcomes<Table extends CallerTable>(
  table: Table,
  settledIdOf: (record: CallerRecord) => number,
): Table {
  let result = table;
  for (const record of table.callers) {
    const [oldest] = record.outcomes;
    const settledId = oldest ? settledIdOf(record) : 0;
    if (!oldest || oldest.id > settledId) continue;

    const outcomes = record.outcomes.filter(({ id }) => id > settledId);
    result = withRecord(result, { ...record, outcomes });
  }
  return result;
}

/**
 * Whether a replay has dated a record ahead. It stays until its time has come if there is room,
 * because forgetting it would move the horizon into the future (R8a).
 */
export function isPinned({ time }: CallerRecord, now: number): boolean {
  return time > roundRecordTime(now);
}

/**
 * Keeps the table within its bounds (R8).
 *
 * @param now - The state's time. Without it, no record is pinned.
 */
export function trimCallers<Table extends CallerTable>(table: Table, now = Infinity): Table {
  let result = table;
  while (sizeOf(result.callers) > MAX_CALLER_TABLE_BYTES && result.callers.some(hasOutcomes)) {
    const oldest = result.callers.filter(hasOutcomes).reduce((a, b) => (a.index < b.index ? a : b));
    result = withRecord(result, { ...oldest, outcomes: [] });
  }
  while (result.callers.length > MAX_CALLER_RECORDS) result = retireGroup(result, now);
  while (result.retired.length > MAX_RETIRED_GROUPS) result = forgetGroup(result);
  // Real instances never reach this limit. Invented ones could make the state too large to save.
  while (sizeOf(result.retired) > MAX_RETIRED_BYTES) result = forgetGroup(result);
  return result;
}

/** A retired caller loses its outcomes, so those that wait for none go first. */
function retireGroup<Table extends CallerTable>(table: Table, now: number): Table {
  const rankOf = (record: CallerRecord) =>
    isPinned(record, now) ? 2 : Number(hasOutcomes(record));
  const records = [...table.callers]
    .sort((a, b) => rankOf(a) - rankOf(b) || a.index - b.index)
    .slice(0, GROUP_SIZE);
  const group: RetiredGroup = {
    index: Math.max(...records.map(({ index }) => index)),
    time: Math.max(...records.map(({ time }) => time)),
    callers: records.map(({ instance, id, undoneId, skippedId = 0 }) =>
      undoneId === undefined ? [instance, id] : [instance, id, undoneId, skippedId],
    ),
  };

  const callers = table.callers.filter((record) => !records.includes(record));
  return { ...table, callers, retired: [...table.retired, group] };
}

/** Moves the horizon, which says how far back the table can be trusted. */
function forgetGroup<Table extends CallerTable>(table: Table): Table {
  const [oldest, ...retired] = table.retired as [RetiredGroup, ...RetiredGroup[]];
  const horizon = Math.max(table.horizon, oldest.index);
  return { ...table, retired, horizon, horizonTime: Math.max(table.horizonTime, oldest.time) };
}

function restore({ index, time }: RetiredGroup, caller: RetiredCaller): CallerRecord {
  const [instance, id, undoneId, skippedId] = caller;
  const marks = { ...(undoneId && { undoneId }), ...(skippedId && { skippedId }) };
  return { instance, id, index, time, outcomes: [], ...marks };
}

function indexOf(group: RetiredGroup): ReadonlyMap<string, RetiredCaller> {
  const index = INDEXES.get(group) ?? new Map(group.callers.map((each) => [each[0], each]));
  INDEXES.set(group, index);
  return index;
}

const hasOutcomes = ({ outcomes }: CallerRecord): boolean => outcomes.length > 0;

const INDEXES = new WeakMap<RetiredGroup, ReadonlyMap<string, RetiredCaller>>();
const RECORD_TIME_MS = 1000;
const GROUP_SIZE = 128;
export const MAX_CALLER_RECORDS = 384;
export const MAX_RETIRED_GROUPS = 64;
const MAX_RETIRED_BYTES = 1024 * 1024;
const MAX_CALLER_TABLE_BYTES = 4 * 1024 * 1024;
