// Listing the keys of a wide object takes longer than copying it, and one edit needs them several
// times. So the list is cached, and handed on from version to version while the keys stay the same.
//
// Only objects that an edit touches get a list. Most others never change, and a list of numeric
// keys would add half to their memory.
import { findMemo } from './memo.ts';

/** Returns and caches the keys of an object that an edit touches. */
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

/** Counts an object's keys without listing them, if it has been measured or patched. */
export function countKeys(object: object): number {
  return findMemo(object)?.keyCount ?? KEY_COUNTS.get(object) ?? peekKeys(object).length;
}

export function saveKeyCount(object: object, count: number): void {
  if (count > WIDE_OBJECT_KEYS) KEY_COUNTS.set(object, count);
}

/** Must be called before a draft is modified in place. */
export function forgetKeys(object: object): void {
  KEYS.delete(object);
  KEY_COUNTS.delete(object);
}

/** An object with more keys than this is wide. */
export const WIDE_OBJECT_KEYS = 128;
/** Wide objects are few, so a table is cheaper than another field in every object's memo. */
const KEYS = new WeakMap<object, readonly string[]>();
const KEY_COUNTS = new WeakMap<object, number>();
