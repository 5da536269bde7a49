// Listing the keys of a wide object takes longer than copying it, and one edit needs them several
// times. So the list is cached, and handed on from version to version while the keys stay the same.
//
// Only objects that an edit touches get a list. Most others never change, and a list of numeric
// keys would add half to their memory.

/** Returns and caches the keys of an object that an edit touches. They must never change. */
export function keysOf(object: object): readonly string[] {
  const keys = peekKeys(object);
  if (keys.length > WIDE_OBJECT_KEYS) KEYS.set(object, keys);
  return keys;
}

/** Like {@link keysOf}, but adds nothing to the cache. */
export function peekKeys(object: object): readonly string[] {
  return KEYS.get(object) ?? Object.keys(object);
}

/** Hands the cached keys of `base` on to a copy that has the same keys in the same order. */
export function inheritKeys(copy: object, base: object): void {
  const keys = KEYS.get(base);
  if (keys) KEYS.set(copy, keys);
}

/** An object with more keys than this is wide. */
export const WIDE_OBJECT_KEYS = 128;
/** Wide objects are few, so a table is cheaper than another field in every object's memo. */
const KEYS = new WeakMap<object, readonly string[]>();
