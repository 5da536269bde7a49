import { sizeOf } from '../../value/json.ts';
import { type Ballot, ownerOf } from '../ballot.ts';
import { indexCallers, lastIdOf, missingFrom } from '../callers.ts';
import type { Environment } from '../environment.ts';
import { callsOf, previousIdOf } from '../log.ts';
import { windowOf } from '../messages.ts';
import { Retry } from '../retry.ts';
import type { LoggedCall, Saved, Snapshot } from '../snapshot.ts';

/** What a merge has changed for this member's user. */
export interface Revision {
  /** The user's calls that now have the opposite outcome, as the current history logs them. */
  readonly calls: readonly LoggedCall[];
  /** Whether calls were lost, or changed unnoticed, because a log or the caller table was too short. */
  readonly isTruncated: boolean;
}

/**
 * The calls that this device has seen run, whoever made them, and that its current history lacks. It
 * sends them in again until that history contains them (R13).
 */
export class Backlog {
  /** In the order in which they ran, which is in order of id for each caller. */
  calls: readonly LoggedCall[] = NO_CALLS;
  readonly #env: Environment;
  readonly #retry: Retry;
  /** What has been taken on since the last `reconcile()`. Most of it is not missing. */
  readonly #inherited: Pick<Saved, 'snapshot' | 'backlog'>[] = [];
  #sent: { readonly ballot: Ballot; readonly first: LoggedCall } | null = null;
  #sendAt = -Infinity;

  constructor(env: Environment) {
    this.#env = env;
    this.#retry = new Retry(env);
  }

  /** Takes on the calls of a history that this member is leaving, or of a copy that it has found. */
  inherit(former: Snapshot, backlog: readonly LoggedCall[] = []): void {
    this.#inherited.unshift({ snapshot: former, backlog });
  }

  /** Drops the calls that `next` contains. Returns `null` if the user has nothing to be told. */
  reconcile(next: Snapshot): Revision | null {
    const inherited = this.#inherited.splice(0);
    if (this.calls.length === 0 && inherited.length === 0) return null;
    const formers = inherited.map(({ snapshot }) => snapshot);
    const awaited = [...this.calls, ...inherited.flatMap(({ backlog }) => backlog)];
    const known =
      formers.length > 0
        ? orderByCaller([...formers.flatMap(({ log }) => callsOf(log)), ...awaited])
        : awaited;
    const missing = missingFrom(next, known);
    if (missing.length === known.length && formers.length === 0) return null;
    const own = known.filter(({ from }) => from.user === this.#env.user);
    const logged = own.length > 0 ? callsOf(next.log) : [];
    const seen = new Set(own.map((call) => keyOf(call, hasFailed(call))));
    const calls = logged.filter((call) => seen.has(keyOf(call, !hasFailed(call))));
    const kept = truncate(missing);
    const hasGap = formers.some((former) => hasUnloggedCalls(former, next, missing));
    // Replaying a later call makes the earlier ones impossible, and another member may still have them.
    if (hasGap) this.#sendAt = this.#env.now() + GAP_WAIT_MS;
    const isTruncated =
      hasGap ||
      kept.length < missing.length ||
      hasForgottenCaller(next, awaited) ||
      formers.some((former) => hasUnloggedRevisions(former, next, own, logged));
    this.calls = kept.length > 0 ? kept : NO_CALLS;
    return calls.length > 0 || isTruncated ? { calls, isTruncated } : null;
  }

  /** Sends the oldest calls, and the next ones as soon as any of those has been committed. */
  send(ballot: Ballot): void {
    const calls = windowOf(this.calls, sizeOf);
    const [first] = calls;
    if (!first || !this.#env.isDue(this.#sendAt)) return;
    if (this.#sent?.ballot !== ballot || this.#sent.first !== first)
      this.#retry.restart(sizeOf(calls));
    else if (!this.#retry.attempt(sizeOf(calls))) return;
    this.#sent = { ballot, first };
    this.#env.send(ownerOf(ballot), { type: 'replay', ballot, calls });
  }
}

/**
 * Removes duplicates, and sorts each caller's calls within the positions that they take. Copies can
 * cover different parts of a caller's calls, and a later one that ran first would shut out the others.
 */
function orderByCaller(all: readonly LoggedCall[]): LoggedCall[] {
  const calls = [...new Map(all.map((call) => [keyOf(call, hasFailed(call)), call])).values()];
  const queues = new Map<string, LoggedCall[]>(calls.map(({ from }) => [from.instance, []]));
  for (const call of [...calls].sort((a, b) => b.id - a.id))
    queues.get(call.from.instance)?.push(call);
  return calls.map(({ from }) => queues.get(from.instance)?.pop() as LoggedCall);
}

/** Whether `former` ran calls that `next` may lack, and that cannot be replayed. */
function hasUnloggedCalls(
  former: Snapshot,
  next: Snapshot,
  missing: readonly LoggedCall[],
): boolean {
  // Within a fork, one snapshot is the ancestor of the other. A caller can only have been evicted.
  if (former.fork === next.fork && former.index <= next.index) return false;
  const records = indexCallers(next);
  const reached = new Map<string, number>();
  for (const call of missing) {
    const { instance } = call.from;
    const lastId = reached.get(instance) ?? records.get(instance)?.id ?? 0;
    if (previousIdOf(call) <= lastId) reached.set(instance, call.id);
  }
  // In an old room, every new page evicts a caller. That loses nothing from before the forks parted.
  const sharedIndex = former.callers.reduce((shared, { instance, id, index, time }) => {
    const twin = records.get(instance);
    const isShared = twin?.id === id && twin.index === index && twin.time === time;
    return isShared ? Math.max(shared, index) : shared;
  }, 0);
  // The callers that `former` has evicted since then cannot be checked.
  if (former.horizon > sharedIndex) return true;
  return former.callers.some(({ instance, id, index, time }) => {
    const lastId = reached.get(instance) ?? lastIdOf(next, records.get(instance), time);
    return lastId === null ? index > sharedIndex : id > lastId;
  });
}

/** Whether an eviction keeps any of these calls from being replayed (R8). */
function hasForgottenCaller(next: Snapshot, calls: readonly LoggedCall[]): boolean {
  const records = indexCallers(next);
  return calls.some(({ from, time }) => lastIdOf(next, records.get(from.instance), time) === null);
}

/** Whether a replay undid a call of this user while it was away, and the log no longer says which. */
function hasUnloggedRevisions(
  former: Snapshot,
  next: Snapshot,
  own: readonly LoggedCall[],
  logged: readonly LoggedCall[],
): boolean {
  const [before, after] = [indexCallers(former), indexCallers(next)];
  const loggedKeys = new Set(logged.map((call) => keyOf(call, false)));
  const isUnexplained = (call: LoggedCall) =>
    call.id > (before.get(call.from.instance)?.undoneId ?? 0) &&
    call.id <= (after.get(call.from.instance)?.undoneId ?? 0) &&
    !loggedKeys.has(keyOf(call, false));
  return own.some(isUnexplained);
}

/** Keeps the oldest calls, because later ones may depend on them. */
function truncate(calls: readonly LoggedCall[]): LoggedCall[] {
  let bytes = 0;
  return calls.filter((call) => {
    bytes += sizeOf(call);
    return bytes <= MAX_BACKLOG_BYTES;
  });
}

const keyOf = ({ from, id }: LoggedCall, isFailure: boolean) =>
  `${id} ${isFailure} ${from.instance}`;
const hasFailed = ({ error }: LoggedCall): boolean => error !== undefined;

const NO_CALLS: readonly LoggedCall[] = [];
const GAP_WAIT_MS = 3000;
const MAX_BACKLOG_BYTES = 6 * 1024 * 1024;
