import { equalityDeep } from 'lib0/function';
import { isObject, type Json } from '../../value/json.ts';
import { containsCall } from '../callers.ts';
import { callsOf } from '../log.ts';
import type { Snapshot } from '../snapshot.ts';

/** A step in which only timers have changed the value. */
interface Change {
  readonly name: string;
  readonly index: number;
  readonly before: Json;
  readonly after: Json;
  /** How long to wait for the same timer on the fork that continues. */
  readonly graceMs: number;
}

/**
 * Notices when a merge undoes what timers did in front of this page (R23c). No log has timers, so
 * it remembers the last change that each action has made as one.
 */
export class TimerChanges {
  readonly #latest = new Map<string, Change>();
  /** The changes that a merge has dropped, until the winner has had its chance to catch up. */
  #missed: Change[] = [];

  /**
   * Call this for each published snapshot. Returns whether a merge has turned out to lack a change.
   *
   * @param isReplaying - Whether this page has calls left to replay, which may set timers again.
   */
  isUndone(previous: Snapshot, next: Snapshot, isReplaying: boolean): boolean {
    if (previous.version !== next.version) {
      this.#latest.clear();
      this.#missed = [];
    } else if (previous.fork === next.fork) {
      this.#note(previous, next);
    } else if (this.#latest.size > 0) {
      this.#onMerge(previous, next);
    }

    // One timer that is due can catch up on many, as with a deadline or a sweep.
    const mayCatchUp = ({ name, graceMs }: Change) => isDueWithin(next, name, graceMs);
    if (isReplaying || this.#missed.some(mayCatchUp)) return false;
    return this.#missed
      .splice(0)
      .some(({ before, after }) => !hasChange(next.value, before, after));
  }

  #note(previous: Snapshot, next: Snapshot): void {
    if (next.log !== previous.log || next.value === previous.value) return;

    for (const { name, dueAt } of previous.timers) {
      if (dueAt > next.time) break;
      // Two forks never count quite the same number of a clock's ticks.
      if (isDueWithin(next, name, TICK_MS)) continue;

      // A series always has another timer, which would postpone the verdict forever.
      const isSeries = isDueWithin(next, name, Infinity);
      this.#latest.set(name, {
        name,
        index: next.index,
        before: previous.value,
        after: next.value,
        graceMs: isSeries ? TICK_MS : REDO_MS,
      });
    }
  }

  #onMerge(former: Snapshot, next: Snapshot): void {
    // Each action takes an index, so without its own calls, this is how far its timers have come.
    const ownCalls = callsOf(next.log).filter((call) => containsCall(former, call) === false);
    const reached = next.index - ownCalls.length;

    for (const change of this.#latest.values()) {
      if (change.index <= reached) continue;
      this.#latest.delete(change.name);
      this.#missed.push(change);
    }
  }
}

function isDueWithin({ timers, time }: Snapshot, name: string, ms: number): boolean {
  return timers.some((timer) => timer.name === name && timer.dueAt <= time + ms);
}

/** Whether `value` has what changed from `before` to `after`, or has gone further that way. */
function hasChange(value: unknown, before: unknown, after: unknown): boolean {
  if (before === after) return true;

  if (Array.isArray(before) && Array.isArray(after) && Array.isArray(value)) {
    const [had, has, found] = [itemsOf(before), itemsOf(after), itemsOf(value)];
    return [...had, ...has].every(
      (it) => had.has(it) === has.has(it) || found.has(it) === has.has(it),
    );
  }
  if (isObject(before) && isObject(after) && isObject(value)) {
    const keys = Object.keys({ ...before, ...after });
    return keys.every((key) => hasChange(value[key], before[key], after[key]));
  }
  if (isOrdered(before) && isOrdered(after) && isOrdered(value)) {
    return after > before ? value >= after : value <= after;
  }
  return equalityDeep(value, after) || equalityDeep(before, after);
}

/** A number, or text such as a date or a time. */
const isOrdered = (value: unknown): value is number | string =>
  typeof value === 'number' || (typeof value === 'string' && /^\d/.test(value));
const itemsOf = (list: unknown[]): Set<string> => new Set(list.map((item) => JSON.stringify(item)));

/** A timer that sets itself again for no later than this is a clock. */
const TICK_MS = 2000;
/** A replayed call sets its timer again. One that soon clears a notice, say, has lost nothing. */
const REDO_MS = 10_000;
