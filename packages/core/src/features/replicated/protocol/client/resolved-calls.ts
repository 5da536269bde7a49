import type { RolledBackCall } from '../../types.ts';
import { mutableCopy, sizeOf } from '../../value/json.ts';
import type { Rollback } from '../environment.ts';
import type { Call } from '../messages.ts';
import {
  commonIndexOf,
  findCaller,
  isLineageTruncated,
  lastIndexOf,
  type Snapshot,
} from '../snapshot.ts';

/** Remembers this member's recent successful calls, to report those that a merge discards (R13). */
export class ResolvedCalls {
  readonly #self: string;
  readonly #entries: { readonly call: Call; readonly index: number }[] = [];
  #bytes = 0;
  #forgottenIndex = 0;

  constructor(self: string) {
    this.#self = self;
  }

  add(call: Call, index: number): void {
    this.#entries.push({ call, index });
    this.#bytes += sizeOf(call);
    while (this.#entries.length > MAX_RESOLVED_CALLS || this.#bytes > MAX_RESOLVED_CALL_BYTES) {
      const oldest = this.#entries.shift();
      this.#bytes -= sizeOf(oldest?.call);
      this.#forgottenIndex = oldest?.index ?? 0;
    }
  }

  /** Returns `null` if `next` contains every action of `previous`. */
  rollBack(previous: Snapshot, next: Snapshot): Rollback | null {
    if (previous.fork === next.fork) return null;
    const commonIndex = commonIndexOf(previous, next);
    if (commonIndex === lastIndexOf(previous)) return null;
    const record = findCaller(next, this.#self);
    const isAncestorUnknown = commonIndex === 0 && [previous, next].some(isLineageTruncated);
    const fateOf = ({ id }: Call): RolledBackCall['fate'] => {
      if (!record) return next.horizon > commonIndex ? 'unknown' : 'undone';
      if (id > record.id) return 'undone';
      // A call that was in flight when the network split can have run on both sides.
      return isAncestorUnknown ? 'unknown' : 'rerun';
    };
    const isTruncated = this.#forgottenIndex > commonIndex;
    this.#forgottenIndex = Math.min(this.#forgottenIndex, commonIndex);
    const calls: RolledBackCall[] = [];
    this.#bytes = 0;
    for (const { call, index } of this.#entries.splice(0)) {
      if (index <= commonIndex) {
        this.add(call, index);
        continue;
      }
      const fate = fateOf(call);
      calls.push({ name: call.name, input: mutableCopy(call.input), fate });
      if (record && fate === 'rerun') this.add(call, record.index);
    }
    return { previous: previous.value, calls, isTruncated };
  }
}

const MAX_RESOLVED_CALLS = 1000;
const MAX_RESOLVED_CALL_BYTES = 4 * 1024 * 1024;
