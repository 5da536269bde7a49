// The ways in which a merge can lose a call, or change it unnoticed. Each sets `isTruncated` (R23).
// `former` is a history that this device has followed, and `next` is the one that it follows now.
import { equalityDeep } from 'lib0/function';
import { earliestTimeOf, indexCallers, lastIdOf } from '../callers.ts';
import { callsOf, previousIdOf } from '../log.ts';
import type { CallerRecord, LoggedCall, Snapshot } from '../snapshot.ts';

/** Whether `former` ran calls that `next` may lack, and that are not among the `missing` ones. */
export function hasUnloggedCalls(
  former: Snapshot,
  next: Snapshot,
  missing: readonly LoggedCall[],
): boolean {
  if (isAncestor(former, next)) return false;
  const records = indexCallers(next);
  const reached = new Map<string, number>();
  for (const call of missing) {
    const { instance } = call.from;
    const lastId = reached.get(instance) ?? records.get(instance)?.id ?? 0;
    if (previousIdOf(call) <= lastId) reached.set(instance, call.id);
  }
  // In an old room every new caller evicts one, whose calls are in both histories and not lost.
  const sharedIndex = lastSharedIndex(former, records);
  // The callers that `former` has evicted since then cannot be checked.
  if (former.horizon > sharedIndex) return true;
  return former.callers.some(({ instance, id, index, time }) => {
    const lastId = reached.get(instance) ?? lastIdOf(next, records.get(instance), time);
    return lastId === null ? index > sharedIndex : id > lastId;
  });
}

/** Whether another member has already replayed past calls of `former` that its log no longer had. */
export function hasSkippedCalls(former: Snapshot, next: Snapshot): boolean {
  if (isAncestor(former, next)) return false;
  const records = indexCallers(next);
  return former.callers.some(
    ({ instance, skippedId = 0 }) => (records.get(instance)?.skippedId ?? 0) > skippedId,
  );
}

/** Whether another member's replay has undone a call of `former` that its log no longer had. */
export function hasUndoneUnloggedCalls(former: Snapshot, next: Snapshot): boolean {
  if (isAncestor(former, next)) return false;
  const records = indexCallers(next);
  const logged = new Set(callsOf(former.log).map(keyOf));
  return former.callers.some(({ instance, id: lastId, undoneId: knownId = 0 }) => {
    const id = records.get(instance)?.undoneId ?? 0;
    return id > knownId && id <= lastId && !logged.has(keyOf({ id, from: { instance } }));
  });
}

/** Whether the caller table has moved past calls while they were waiting to be replayed (R8). */
export function hasForgottenCalls(next: Snapshot, awaited: readonly LoggedCall[]): boolean {
  const records = indexCallers(next);
  return awaited.some(
    (call) => lastIdOf(next, records.get(call.from.instance), earliestTimeOf(call)) === null,
  );
}

/** The calls of `former` that a replay may have undone since, and that may have left the log. */
export function revisableCalls(former: Snapshot, next: Snapshot): LoggedCall[] {
  if (isAncestor(former, next)) return [];
  const [before, after] = [indexCallers(former), indexCallers(next)];
  // If the histories agree where the log starts, whatever has left it is from before they diverged.
  const { first, chunks } = next.log;
  const start = chunks[first]?.calls[0];
  const isStartShared = start && equalityDeep(start, former.log.chunks[first]?.calls[0]);
  return callsOf(former.log).filter(
    ({ id, from: { instance } }) =>
      id > (before.get(instance)?.undoneId ?? 0) &&
      (!isStartShared || id === after.get(instance)?.undoneId),
  );
}

/** Whether a replay may have undone one of a user's `suspects`, and the log no longer says so. */
export function hasUnloggedRevisions(
  next: Snapshot,
  suspects: readonly LoggedCall[],
  user: string,
  logged: readonly LoggedCall[],
): boolean {
  const records = indexCallers(next);
  const keys = new Set(logged.map(keyOf));
  return suspects.some(
    (call) =>
      call.from.user === user &&
      call.id <= (records.get(call.from.instance)?.undoneId ?? 0) &&
      !keys.has(keyOf(call)),
  );
}

function isAncestor(former: Snapshot, next: Snapshot): boolean {
  return former.fork === next.fork && former.index <= next.index;
}

/** The latest index at which both histories ran the same call at the same time, or 0. */
function lastSharedIndex(former: Snapshot, records: ReadonlyMap<string, CallerRecord>): number {
  const shared = former.callers.filter(({ instance, id, index, time }) => {
    const other = records.get(instance);
    return other?.id === id && other.index === index && other.time === time;
  });
  return shared.reduce((latest, { index }) => Math.max(latest, index), 0);
}

const keyOf = ({ id, from }: { id: number; from: { instance: string } }) =>
  `${id} ${from.instance}`;
