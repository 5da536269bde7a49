import { sizeOf } from '../../value/json.ts';
import { type Ballot, ownerOf } from '../ballot.ts';
import { containsCall } from '../callers.ts';
import type { Environment } from '../environment.ts';
import { callsOf } from '../log.ts';
import { MAX_REPLAYED_ID, windowOf } from '../messages.ts';
import { Retry } from '../retry.ts';
import type { LoggedCall, Saved, Snapshot } from '../snapshot.ts';
import {
  hasForgottenCalls,
  hasUnloggedCalls,
  hasUnloggedReplays,
  hasUnloggedRevisions,
  revisableCalls,
} from './losses.ts';

/** What a merge has changed for this member's user. */
export interface Revision {
  /** The user's calls that now have the opposite outcome, as the current history logs them. */
  readonly calls: readonly LoggedCall[];
  /** Whether calls were lost, or changed unnoticed, because a log or the caller table was too short. */
  readonly isTruncated: boolean;
}

/**
 * The calls, from any caller, that this device has seen run and that its current history lacks. It
 * resubmits them until that history contains them (R13).
 */
export class Backlog {
  /** In the order in which they ran, which is in order of id for each caller. */
  calls: readonly LoggedCall[] = NO_CALLS;
  readonly #env: Environment;
  readonly #retry: Retry;
  /**
   * What has been inherited since the last `reconcile()`. It is kept apart from `calls`, because the
   * current history probably contains most of it, and a preview would apply those calls twice.
   */
  #formers: Omit<Saved, 'skewMs'>[] = [];
  #sent: { readonly ballot: Ballot; readonly first: LoggedCall } | null = null;
  #sendAt = -Infinity;
  #isTransferring = false;

  constructor(env: Environment) {
    this.#env = env;
    this.#retry = new Retry(env);
  }

  /** Takes on the calls of a history that this member is leaving, or of a copy that it has found. */
  inherit(former: Snapshot, backlog: readonly LoggedCall[] = []): void {
    this.#formers.push({ snapshot: former, backlog });
  }

  /** Drops the calls that `next` contains. Returns `null` if the user has nothing to be told. */
  reconcile(next: Snapshot): Revision | null {
    const inherited = this.#formers.splice(0);
    if (this.calls.length === 0 && inherited.length === 0) return null;
    const formers = inherited.map(({ snapshot }) => snapshot);
    const awaited = [...this.calls, ...inherited.flatMap(({ backlog }) => backlog)];
    const all = orderByCaller([
      ...formers.reverse().flatMap(({ log }) => callsOf(log)),
      ...awaited,
    ]);
    const missing = all.filter((call) => containsCall(next, call) === false);
    if (missing.length === all.length && formers.length === 0) return null;
    const { user } = this.#env;
    const own = all.filter(({ from }) => from.user === user);
    const logged = own.length > 0 ? callsOf(next.log) : [];
    const seen = new Set(own.map((call) => keyOf(call, hasFailed(call))));
    const calls = logged.filter((call) => seen.has(keyOf(call, !hasFailed(call))));
    const kept = truncate(missing);
    const hasGap = formers.some((former) => hasUnloggedCalls(former, next, missing));
    // Replaying a later call makes the earlier ones impossible, and another member may still have them.
    if (hasGap) this.#sendAt = this.#env.now() + GAP_WAIT_MS;
    const suspects = [...awaited, ...formers.flatMap((former) => revisableCalls(former, next))];
    const isTruncated =
      hasGap ||
      kept.length < missing.length ||
      hasForgottenCalls(next, awaited) ||
      formers.some((former) => hasUnloggedReplays(former, next)) ||
      hasUnloggedRevisions(next, suspects, user, logged);
    this.calls = kept.length > 0 ? kept : NO_CALLS;
    return calls.length > 0 || isTruncated ? { calls, isTruncated } : null;
  }

  /** Sends the oldest calls, and the next ones as soon as any of those has been committed. */
  send(ballot: Ballot): void {
    const calls = windowOf(this.calls, sizeOf);
    const [first] = calls;
    if (!first || this.#isTransferring || !this.#env.isDue(this.#sendAt)) return;
    if (this.#sent?.ballot !== ballot || this.#sent.first !== first)
      this.#retry.restart(sizeOf(calls));
    else if (!this.#retry.attempt(sizeOf(calls))) return;
    this.#sent = { ballot, first };
    const transfer = this.#env.send(ownerOf(ballot), { type: 'replay', ballot, calls }, () => {
      this.#isTransferring = false;
      this.#retry.restart(sizeOf(calls));
    });
    this.#isTransferring = transfer !== null;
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

/** Keeps the oldest calls, because later ones may depend on them. */
function truncate(calls: readonly LoggedCall[]): LoggedCall[] {
  let bytes = 0;
  return calls.filter((call) => {
    bytes += sizeOf(call);
    // The coordinator would refuse every message with such an id, and the backlog would never drain.
    return bytes <= MAX_BACKLOG_BYTES && call.id <= MAX_REPLAYED_ID;
  });
}

const keyOf = ({ from, id }: LoggedCall, isFailure: boolean) =>
  `${id} ${isFailure} ${from.instance}`;
const hasFailed = ({ error }: LoggedCall): boolean => error !== undefined;

const NO_CALLS: readonly LoggedCall[] = [];
const GAP_WAIT_MS = 3000;
const MAX_BACKLOG_BYTES = 6 * 1024 * 1024;
