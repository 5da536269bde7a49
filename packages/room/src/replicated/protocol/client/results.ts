import { equalityDeep } from 'lib0/function';
import type { ChangedCall } from '../../types.ts';
import { NO_CHANGE } from '../../value/fingerprint.ts';
import { type Json, mutableCopy, sizeOf } from '../../value/json.ts';
import { findCaller } from '../callers.ts';
import { callsOf } from '../log.ts';
import { type Call, MAX_ACTION_BYTES, type Snapshot } from '../snapshot.ts';

type Resolved = Call & { readonly result: Json };

/** What this page's latest calls have resolved with, in case a replay has another result (R23d). */
export class Results {
  /** By id, oldest first. */
  readonly #calls = new Map<number, Resolved>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#calls.size === 0;
  }

  add(call: Call, result: Json): void {
    const resolved = { ...call, result };
    const earlier = this.#calls.get(call.id);
    this.#bytes += sizeOf(resolved) - (earlier ? sizeOf(earlier) : 0);
    this.#calls.set(call.id, resolved);

    for (const [id, oldest] of this.#calls) {
      if (this.#calls.size <= MAX_RESULTS && this.#bytes <= MAX_ACTION_BYTES) break;
      this.#calls.delete(id);
      this.#bytes -= sizeOf(oldest);
    }
  }

  /** Returns the calls that have another result in `snapshot`, each only once. */
  takeChanges(snapshot: Snapshot, self: string): ChangedCall[] {
    const outcomes = this.isEmpty ? [] : (findCaller(snapshot, self)?.outcomes ?? []);
    const changes = outcomes.flatMap(({ id, result, error }) => {
      const first = this.#calls.get(id);
      if (!first || error !== undefined || equalityDeep(first.result, result ?? null)) return [];
      this.add(first, result ?? null);
      return { first, result };
    });
    if (changes.length === 0) return [];

    // A call that changes nothing is a read, whose result was true at the time.
    const reads = callsOf(snapshot.log, new Set(changes.map(({ first }) => first.id))).filter(
      ({ from, fingerprint }) => from.instance === self && fingerprint === NO_CHANGE,
    );
    return changes
      .filter(({ first }) => !reads.some(({ id }) => id === first.id))
      .map(({ first, result }) => ({
        name: first.name,
        input: mutableCopy(first.input),
        was: mutableCopy(first.result),
        result: mutableCopy(result),
      }));
  }
}

const MAX_RESULTS = 2048;
