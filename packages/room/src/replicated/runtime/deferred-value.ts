// Patching an immutable value copies every object on the path to the change, so replaying a journal
// would copy a wide record once for each entry. But a history keeps only its last two values, and
// an acceptor decides without looking at them. A replay therefore has two passes:
//
// 1. `deferDelta()` applies all of a delta except its patch to the value, which it only records.
// 2. `resolveValues()` applies the recorded patches in place, to a single copy.
//
// The first pass cannot patch in place, because the acceptor may still refuse an entry after it has
// applied the entry's deltas.
import { applyDelta } from '../protocol/delta.ts';
import type { History } from '../protocol/history.ts';
import type { Delta } from '../protocol/messages.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import { isObject, type Json } from '../value/json.ts';
import { applyPatch, type Drafts, freezeDrafts } from '../value/patch.ts';

/** Like {@link applyDelta}, but the value is a placeholder until {@link resolveValues} has run. */
export function deferDelta(base: Snapshot, delta: Delta): Snapshot {
  // A delta that keeps or replaces the whole value has nothing to copy.
  if (!isObject(delta.patch)) return applyDelta(base, delta);
  const { value: valuePatch, ...patch } = delta.patch;
  if (!isObject(valuePatch)) return applyDelta(base, delta);

  const placeholder: unknown = new DeferredValue(base.value, valuePatch);
  return { ...applyDelta(base, { ...delta, patch }), value: placeholder as Json };
}

/**
 * Replaces a history's placeholders with their values.
 *
 * @param pause - Is awaited before each patch.
 * @throws TypeError if a patch is malformed, or does not fit the value.
 */
export async function resolveValues(history: History, pause: Pause): Promise<History> {
  const { head, previous } = history;
  if (!previous) return history;

  const previousValue = await resolve(previous.value, pause);

  // The head is derived from that result, so that the two share their unchanged parts.
  let headValue = head.value === previous.value ? previousValue : head.value;
  if (headValue instanceof DeferredValue) {
    await pause();
    headValue = applyPatch(previousValue, headValue.patch);
  }

  return {
    ...history,
    previous: withValue(previous, previousValue),
    head: withValue(head, headValue),
  };
}

type Pause = () => Promise<void>;

/** Stands for the result of applying `patch` to `base`, which can be a placeholder too. */
class DeferredValue {
  /**
   * The last real value. A history measures its head to decide how many deltas to keep, and this
   * gives it an estimate. The other fields are hidden from `sizeOf()`, which would overflow the
   * stack by following a long chain of bases.
   */
  readonly origin: Json;
  readonly #base: Json;
  readonly #patch: Json;

  constructor(base: Json, patch: Json) {
    this.origin = base instanceof DeferredValue ? base.origin : base;
    this.#base = base;
    this.#patch = patch;
  }

  get base(): Json {
    return this.#base;
  }

  get patch(): Json {
    return this.#patch;
  }
}

async function resolve(last: Json, pause: Pause): Promise<Json> {
  const patches: Json[] = [];
  let value = last;
  while (value instanceof DeferredValue) {
    patches.push(value.patch);
    value = value.base;
  }

  const drafts: Drafts = new Set();
  for (const patch of patches.reverse()) {
    await pause();
    value = applyPatch(value, patch, drafts);
  }

  freezeDrafts(drafts);
  return value;
}

function withValue(snapshot: Snapshot, value: Json): Snapshot {
  return value === snapshot.value ? snapshot : { ...snapshot, value };
}
