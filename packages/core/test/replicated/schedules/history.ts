// The history checker. It sees only what applications see: calls, results, values and rollbacks.
//
// Actions append `id:salt` to a log, with a new salt for every execution. The log is therefore the
// order of effects, and checking linearizability needs no search.
import type { RolledBackCall } from '../../../src/features/replicated/index.ts';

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

export function pendingTimers(log: Log): string[] {
  const ids = new Set(log.map(idOf));
  return [...ids].filter((id) => hasTimer(id) && !ids.has(timerOf(id)));
}

/** What all members of one schedule have observed. */
export class History {
  readonly violations: string[] = [];
  readonly counts = { writes: 0, reads: 0, abandoned: 0, rollbacks: 0, undone: 0, rerun: 0 };
  /** Calls that threw, or that were reported as never sent. */
  readonly withoutEffect = new Set<string>();
  /** The longest log that a strict observer has seen. */
  agreed: Log = [];

  check(condition: boolean, kind: string, detail: string): void {
    if (!condition) this.violations.push(`${kind}: ${detail}`);
  }
}

/** Checks the observations of one node instance. Its calls have the ids `name.1`, `name.2`, … */
export class Observer {
  readonly name: string;
  /** Whether this member is promised linearizability. If not, it must be told what it loses. */
  isStrict: boolean;
  log: Log = [];
  /** For each unsettled call, the length of the agreed log when it was made. */
  readonly pending = new Map<string, number>();
  readonly #history: History;
  readonly #acknowledged = new Map<string, string>();
  readonly #fates = new Map<string, RolledBackCall['fate']>();
  #callCount = 0;

  constructor(history: History, name: string, isStrict: boolean) {
    this.#history = history;
    this.name = name;
    this.isStrict = isStrict;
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
    history.check(this.log[index] === entry && idOf(entry) === id, 'own-write-unseen', id);
    this.#acknowledged.set(id, entry);
  }

  onChange(log: Log): void {
    const history = this.#history;
    history.check(isPrefix(this.log, log), 'silent-rollback', this.name);
    this.log = log;
    if (!this.isStrict) return;
    if (isPrefix(history.agreed, log)) history.agreed = log;
    else history.check(isPrefix(log, history.agreed), 'two-histories', this.name);
  }

  onRollback(log: Log, calls: readonly RolledBackCall[]): void {
    const history = this.#history;
    history.counts.rollbacks += 1;
    history.check(!this.isStrict, 'rolled-back', this.name);
    this.checkLog();
    this.log = log;
    const ids = new Set(log.map(idOf));
    for (const { input, fate } of calls.filter(({ name }) => name === 'add')) {
      const id = input as string;
      this.#fates.set(id, fate);
      if (fate === 'unknown') continue;
      history.counts[fate] += 1;
      history.check(ids.has(id) === (fate === 'rerun'), 'wrong-fate', `${id} ${fate}`);
    }
  }

  /** The log has each call at most once, in order, and lacks only what was reported as lost. */
  checkLog(): void {
    const history = this.#history;
    const ids = new Set<string>();
    const lastNumbers = new Map<string | undefined, number>();
    for (const id of this.log.map(idOf)) {
      history.check(!ids.has(id), 'ran-twice', id);
      history.check(!history.withoutEffect.has(id), 'unexpected-effect', id);
      ids.add(id);
      if (isTimer(id)) continue;
      const [caller, number] = id.split('.');
      history.check(Number(number) > (lastNumbers.get(caller) ?? 0), 'out-of-order', id);
      lastNumbers.set(caller, Number(number));
    }
    const entries = new Set(this.log);
    for (const [id, entry] of this.#acknowledged) {
      const fate = this.#fates.get(id);
      if (!fate) history.check(entries.has(entry), 'unreported-loss', id);
      if (fate === 'rerun') history.check(ids.has(id), 'unreported-loss', id);
    }
  }
}
