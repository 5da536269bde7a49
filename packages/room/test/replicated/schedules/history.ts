// The history checker. It sees only what applications see: calls, results, values and rollbacks.
//
// Actions append `id:salt` to a log, with a new salt for every execution. The log is therefore the
// order of effects, and checking linearizability needs no search.
import type { RollbackEvent } from '../../../src/replicated/index.ts';

export type Log = readonly string[];
export interface Receipt {
  readonly index: number;
  /** Absent for a read. */
  readonly entry?: string;
}

export const isPrefix = (short: Log, long: Log): boolean =>
  short.length <= long.length && short.every((entry, index) => entry === long[index]);
export const hasTimer = (id: string): boolean => id.endsWith('4') && !isTimer(id);
export const timerOf = (id: string): string => `timer-${id}`;
const isTimer = (id: string) => id.startsWith('timer-');
const idOf = (entry: string) => entry.slice(0, entry.indexOf(':'));
const idsOf = (log: Log) => new Set(log.map(idOf));

export function pendingTimers(log: Log): string[] {
  const ids = idsOf(log);
  return [...ids].filter((id) => hasTimer(id) && !ids.has(timerOf(id)));
}

/** What all members of one schedule have observed. */
export class History {
  readonly violations: string[] = [];
  readonly counts = {
    writes: 0,
    confirmed: 0,
    reads: 0,
    abandoned: 0,
    merges: 0,
    rejected: 0,
    restored: 0,
    orphaned: 0,
    rests: 0,
    truncated: 0,
  };
  readonly observers: Observer[] = [];
  /** Calls that always throw, or that were reported as never sent. */
  readonly withoutEffect = new Set<string>();
  /** The seat that each of the calls that can conflict asks for. */
  readonly seats = new Map<string, number>();
  /** Calls whose action has found its seat taken, on any fork, or that have had a conflict. */
  readonly refused = new Set<string>();
  /** The previews of calls that always throw, as `id time`. */
  readonly previews = new Set<string>();
  /** Calls that were pending on an outdated page, which saves them without a preview (R38a). */
  readonly unpreviewed = new Set<string>();
  readonly reads = new Set<string>();
  /** For each rename, the titles that it has replaced in a preview or in a run for its own page. */
  readonly renames = new Map<string, Set<string>>();
  /** The entries of replayed renames that have replaced any other title. */
  readonly blindOverwrites = new Set<string>();
  /** Whether the schedule can exceed the log or the caller table. */
  mayTruncate = false;
  /** The longest log that a strict observer has seen. */
  agreed: Log = [];
  /** For each call that can throw and has run, whether it has only ever thrown, and on a host. */
  readonly #unseenFailures = new Map<string, boolean>();

  check(condition: boolean, kind: string, detail: string): void {
    if (!condition) this.violations.push(`${kind}: ${detail}`);
  }

  pagesOf(device: string): Observer[] {
    return this.observers.filter((observer) => observer.device === device);
  }

  /**
   * A purchase conflicts if it was saved while its preview found the seat taken, and a read if it
   * was saved without a preview (R38a).
   */
  canConflict(id: string): boolean {
    const isBlindRead = this.reads.has(id) && this.unpreviewed.has(id);
    return this.seats.has(id) || this.renames.has(id) || isBlindRead;
  }

  /** Records a run of an action that can throw. */
  onRun(id: string, { isPreview, hasThrown }: { isPreview: boolean; hasThrown: boolean }): void {
    const wasUnseen = this.#unseenFailures.get(id) ?? true;
    this.#unseenFailures.set(id, wasUnseen && hasThrown && !isPreview);
  }

  /** Whether a call has failed on a host, and no preview or fork has ever shown it. */
  isUnseenFailure(id: string): boolean {
    return this.#unseenFailures.get(id) ?? false;
  }

  /** A log has each call at most once, in its caller's order, and one owner for each seat. */
  checkLog(log: Log): void {
    const ids = new Set<string>();
    const seats = new Set<number>();
    const lastNumbers = new Map<string | undefined, number>();
    for (const entry of log) {
      const id = idOf(entry);
      this.check(!this.blindOverwrites.has(entry), 'overwritten', id);
      this.check(!ids.has(id), 'ran-twice', id);
      this.check(!this.withoutEffect.has(id), 'unexpected-effect', id);
      ids.add(id);
      if (isTimer(id)) continue;
      const seat = this.seats.get(id);
      if (seat !== undefined) {
        this.check(!seats.has(seat), 'sold-twice', id);
        seats.add(seat);
      }
      const [caller, number] = id.split('.');
      this.check(Number(number) > (lastNumbers.get(caller) ?? 0), 'out-of-order', id);
      lastNumbers.set(caller, Number(number));
    }
  }
}

/** Checks the observations of one page. Its calls have the ids `name.1`, `name.2`, … */
export class Observer {
  readonly name: string;
  readonly device: string;
  /** Whether this member is promised linearizability. If not, it must be told what changes. */
  isStrict: boolean;
  log: Log = [];
  /** For each unsettled call, the length of the agreed log when it was made. */
  readonly pending = new Map<string, number>();
  /**
   * The calls that this page has shown for a second, and whose outcome it has not learned (R38).
   */
  readonly shown = new Set<string>();
  readonly #history: History;
  /** Whether each call that has settled with its action's outcome had succeeded. */
  readonly #acknowledged = new Map<string, boolean>();
  /** Whether each call has succeeded, according to this page's latest notice about it. */
  readonly #told = new Map<string, boolean>();
  /** Every notice that this page has had, as `id hasSucceeded`. */
  readonly #notices = new Set<string>();
  /** The entries that this page has seen before a merge replaced them. */
  readonly #replaced = new Set<string>();
  readonly #undone = new Set<string>();
  /** The writes that resolved while this page was connected to a server. */
  readonly #confirmed: Receipt[] = [];
  #isTruncated = false;
  #callCount = 0;

  constructor(history: History, name: string, device: string, isStrict: boolean) {
    this.#history = history;
    this.name = name;
    this.device = device;
    this.isStrict = isStrict;
    history.observers.push(this);
  }

  /** Returns the new call's id. */
  onCall(): string {
    const id = `${this.name}.${++this.#callCount}`;
    this.pending.set(id, this.#history.agreed.length);
    return id;
  }

  onResult(id: string, { index, entry }: Receipt): void {
    const history = this.#history;
    const [oldest] = this.pending.keys();
    history.check(id === oldest, 'out-of-order', `${id} resolved before ${oldest}`);
    history.check(!this.isStrict || index >= (this.pending.get(id) ?? 0), 'not-linearizable', id);
    history.counts[entry ? 'writes' : 'reads'] += 1;
    if (!entry) return;
    // A merge can arrive while the call is being saved.
    const isSeen = this.log[index] === entry || this.#replaced.has(entry);
    history.check(isSeen && idOf(entry) === id, 'own-write-unseen', id);
    this.#acknowledged.set(id, true);
  }

  onConfirmed(receipt: Receipt): void {
    if (!receipt.entry) return;
    this.#history.counts.confirmed += 1;
    this.#confirmed.push(receipt);
  }

  /** D20: a confirmed write keeps its position and its salt, so it has not even been replayed. */
  #checkFinality(log: Log): void {
    for (const { index, entry } of this.#confirmed)
      this.#history.check(log[index] === entry, 'not-final', `${entry}`);
  }

  /** The call has rejected because its seat was taken. */
  onRefusal(id: string): void {
    this.#acknowledged.set(id, false);
  }

  /** Returns whether a merge has replaced entries. */
  onChange(log: Log): boolean {
    const history = this.#history;
    const isMerge = !isPrefix(this.log, log);
    if (isMerge) {
      history.counts.merges += 1;
      history.check(!this.isStrict, 'rolled-back', this.name);
      history.checkLog(this.log);
      this.#checkFinality(log);
      for (const entry of this.log) this.#replaced.add(entry);
    }
    this.log = log;
    if (!this.isStrict) return isMerge;
    if (isPrefix(history.agreed, log)) history.agreed = log;
    else history.check(isPrefix(log, history.agreed), 'two-histories', this.name);
    return isMerge;
  }

  /**
   * @param log - The value at the time of the event, or `null` if a hot reload is hiding it.
   * @param hasPartialLog - Whether this page has left a history before it had fetched its whole log
   * (R13). That log was then too short to rule out a loss (R23).
   */
  onRollback(
    log: Log | null,
    { calls, changed, isTruncated }: RollbackEvent<unknown>,
    hasPartialLog: boolean,
  ): void {
    const history = this.#history;
    // An outdated page's calls first run when the next page replays them, and can fail then (R38a).
    const isFirstRun = calls.every(({ input }) => history.unpreviewed.has(idOfInput(`${input}`)));
    history.check(!this.isStrict || isFirstRun, 'rolled-back', this.name);
    const mayTruncate = history.mayTruncate || hasPartialLog;
    const isExplained = !isTruncated || this.#takeUndoneTimers(log) || mayTruncate;
    history.check(isExplained, 'spurious-truncation', this.name);
    history.check(isTruncated || calls.length + changed.length > 0, 'empty-notice', this.name);
    // An undone timer excuses no lost call.
    if (isTruncated && mayTruncate) history.counts.truncated += 1;
    this.#isTruncated ||= isTruncated && mayTruncate;
    for (const { input, was, result } of changed) {
      const [id, { index, entry }] = [idOfInput(input as string), result as Receipt];
      const isTrue = entry !== (was as Receipt).entry && (!log || log[index] === entry);
      history.check(isTrue && id.startsWith(`${this.name}.`), 'wrong-fate', `${id} changed`);
    }
    const ids = log && idsOf(log);
    const pages = history.pagesOf(this.device);
    for (const { input, fate, error } of calls) {
      const id = idOfInput(input as string);
      const hasSucceeded = fate === 'restored';
      history.counts[fate] += 1;
      const isOwn = pages.some(({ name }) => id.startsWith(`${name}.`));
      history.check(isOwn, 'wrong-recipient', `${this.name} was told about ${id}`);
      const { code, message } = Object(error);
      const isConflict = code === 'conflict' && history.canConflict(id);
      const hasThrown = message === `refused ${id}`;
      if (isConflict || hasThrown) history.refused.add(id);
      const isTrue =
        (history.refused.has(id) || history.canConflict(id)) &&
        (ids?.has(id) ?? hasSucceeded) === hasSucceeded &&
        (hasSucceeded || isConflict || hasThrown || message === `taken ${id}`);
      history.check(isTrue, 'wrong-fate', `${id} ${fate}`);
      this.#told.set(id, hasSucceeded);
      this.#notices.add(`${id} ${hasSucceeded}`);
    }
  }

  /** R23c: whether this page has shown a timer's entry that `log` lacks, and has not been told. */
  #takeUndoneTimers(log: Log | null): boolean {
    const shown = [...this.#replaced, ...this.log].filter(isTimer);
    const undone = shown.filter((entry) => !log?.includes(entry) && !this.#undone.has(entry));
    for (const entry of undone) this.#undone.add(entry);
    return undone.length > 0;
  }

  /** A preview shows `expected`, and hides the gap between a merge and its replays. */
  onPreview(preview: Log, expected: string | undefined, { mayLag }: { mayLag: boolean }): void {
    const history = this.#history;
    const ids = idsOf(preview);
    history.check(ids.size === preview.length, 'wrong-preview', `${this.name} has a duplicate`);
    // A preview that lags may lack what others have done, but none of this page's own calls.
    const isOwn = (id: string) => id.startsWith(`${this.name}.`) && !isTimer(id);
    const hasValue = mayLag
      ? this.log.map(idOf).every((id) => ids.has(id) || !isOwn(id))
      : isPrefix(this.log, preview);
    history.check(hasValue, 'wrong-preview', `${this.name} lacks its value`);
    for (const id of ids) {
      history.check(!history.withoutEffect.has(id), 'wrong-preview', `${id} has no effect`);
    }
    const acknowledged = history.mayTruncate ? [] : this.#acknowledged.keys();
    for (const id of [...acknowledged, ...(expected ? [expected] : [])])
      history.check(ids.has(id) || history.canConflict(id), 'wrong-preview', `${id} is missing`);
  }

  /** The device has deleted its copies, and with them the promise to keep these calls. */
  release(): void {
    this.#acknowledged.clear();
    this.#told.clear();
    this.shown.clear();
  }

  /**
   * Every acknowledged call has the outcome that its author knows, or else the author was warned.
   */
  checkOutcomes(final: Log, isOpen: boolean): void {
    const history = this.#history;
    this.#checkFinality(final);
    const ids = idsOf(final);
    const pages = history.pagesOf(this.device);
    if (pages.some((page) => page.#isTruncated)) return;
    history.counts.orphaned += this.shown.size;
    for (const id of this.shown) {
      // R38 covers only the calls that a preview has run. A preview skips one that is already in
      // the backlog as a failure, because its page has taken over a sibling tab's copy (R21).
      if (history.isUnseenFailure(id)) continue;

      const isReported = pages.some((page) => page.#notices.has(`${id} false`));
      history.check(ids.has(id) || isReported, 'shown-and-lost', id);
    }
    for (const [id, hadSucceeded] of this.#acknowledged) {
      const hasSucceeded = ids.has(id);
      history.check(hasSucceeded || history.refused.has(id), 'lost', id);
      const isKnown = isOpen
        ? (this.#told.get(id) ?? hadSucceeded) === hasSucceeded
        : hadSucceeded === hasSucceeded ||
          pages.some((page) => page.#notices.has(`${id} ${hasSucceeded}`));
      history.check(isKnown, 'untold', `${id} has ${hasSucceeded ? 'succeeded' : 'failed'}`);
    }
  }
}

/** An input is its call's id, which can be followed by a space and padding. */
export const idOfInput = (input: string): string => input.split(' ', 1)[0] as string;
