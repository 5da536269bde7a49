// Validating and freezing a value copies every object on the path to each change, which is slow for a
// wide one. So an edit checks only what it has assigned, and leaves the rest to one `toJson()` after
// a series of edits. Each edit has its own draft, which is what makes it atomic.
import { create, type Patches } from 'mutative';
import {
  isObject,
  type Json,
  type JsonLimits,
  type JsonObject,
  MAX_VALUE_DEPTH,
  sizeOf,
  toJson,
} from './json.ts';

/**
 * Applies a recipe to a draft of `value`, which stays as it is. The result is valid, but it may be
 * *unsealed*: pass it only to this function or {@link seal}. `sizeOf()` would take it for frozen.
 *
 * @param limits - Applies to the result.
 * @throws what the recipe throws, or as {@link toJson} does.
 */
export function edit(value: Json, recipe: (draft: unknown) => void, limits: JsonLimits): Json {
  const oldBytes = maxSizeOf(value);
  const [edited, patches] = create(value as object, recipe, { enablePatches: true, mark });
  if (edited === value) return value;
  const bytes = isObject(edited)
    ? oldBytes + convertAssigned(findAssigned(value, edited, patches), limits)
    : Infinity;
  // In doubt, convert everything, which finds the exact size and words any error.
  if (bytes > limits.maxBytes) return toJson(edited, limits, baseOf(value));
  UNSEALED.set(edited, bytes);
  return edited as Json;
}

/** Freezes the result of a series of edits that started from `base`, which only makes it faster. */
export function seal(value: Json, base?: Json): Json {
  if (!UNSEALED.has(value as object)) return value;
  return toJson(value, { operation: 'seal()', label: 'value', maxBytes: Infinity }, base);
}

/** An upper bound on the size of a value, which is exact unless the value is unsealed. */
export function maxSizeOf(value: Json): number {
  return UNSEALED.get(value as object) ?? sizeOf(value);
}

/** Mutative would not look for drafts in an object without a prototype, as from `Object.groupBy()`. */
function mark(value: unknown): 'immutable' | undefined {
  return isObject(value) && !Object.getPrototypeOf(value) ? 'immutable' : undefined;
}

/** A property that a recipe has assigned. `parent` is the draft's own copy, so it can be modified. */
interface Assignment {
  readonly parent: Record<string, unknown>;
  readonly key: string;
  readonly depth: number;
  readonly oldValue: Json | undefined;
}

/** A change inside an array counts as assigning the array, which is cheap to convert whole. */
function findAssigned(before: Json, after: object, patches: Patches<true>): Assignment[] {
  const assignments: Assignment[] = [];
  for (const { path } of patches) {
    let parent = after as Record<string, unknown>;
    let key = path[0] as string;
    let oldValue = (before as JsonObject)[key];
    let depth = 1;
    for (; depth < path.length && isObject(parent[key]); depth += 1) {
      parent = parent[key] as Record<string, unknown>;
      key = path[depth] as string;
      oldValue = (oldValue as JsonObject | undefined)?.[key];
    }
    // Shifting an array produces a patch for every item.
    const last = assignments.at(-1);
    const isRepeated = last?.parent === parent && last.key === key;
    if (!isRepeated && Object.hasOwn(parent, key))
      assignments.push({ parent, key, depth, oldValue });
  }
  return assignments;
}

/**
 * Replaces assigned values with frozen copies, so that they can neither be modified later nor hide an
 * invalid value behind a later edit. Returns at least the bytes added, or `Infinity` in doubt.
 */
function convertAssigned(assignments: readonly Assignment[], limits: JsonLimits): number {
  let bytes = 0;
  for (const { parent, key, depth, oldValue } of assignments) {
    try {
      const maxDepth = MAX_VALUE_DEPTH - depth;
      parent[key] = toJson(parent[key], { ...limits, maxDepth }, baseOf(oldValue));
      bytes += sizeOf(key) + sizeOf(parent[key]) + ':,'.length;
    } catch {
      // The caller converts the whole value, so that the error has the whole path.
      return Infinity;
    }
  }
  return bytes;
}

/** `toJson()` reuses the parts of its base as they are, so an unsealed value must not be one. */
function baseOf(value: Json | undefined): Json | undefined {
  return Object.isFrozen(value) ? value : undefined;
}

/** Maps each unsealed value to an upper bound on its size. */
const UNSEALED = new WeakMap<object, number>();
