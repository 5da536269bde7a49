// Compares values by content. The order of an object's keys never matters.
import { isArray, type Json, type JsonObject } from './json.ts';

/** Returns at the first difference, and does not visit the parts that both values share. */
export function isEqual(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  if (!isContainer(a) || !isContainer(b)) return false;
  if (isArray(a) || isArray(b)) {
    if (!isArray(a) || !isArray(b) || a.length !== b.length) return false;
    // `every()` is many times slower on a frozen array.
    for (let at = 0; at < a.length; at += 1)
      if (a[at] !== b[at] && !isEqual(a[at], b[at])) return false;
    return true;
  }
  const keys = Object.keys(a);
  for (const key of keys) if (!isEqual(a[key], b[key])) return false;
  return keys.length === Object.keys(b).length;
}

export const isContainer = (value: Json | undefined): value is JsonObject | readonly Json[] =>
  typeof value === 'object' && value !== null;
