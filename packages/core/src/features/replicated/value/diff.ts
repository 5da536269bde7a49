import { findChangedRange, isArray, isObject, type Json, type JsonObject, sizeOf } from './json.ts';
import type { Operation, Patch, Path } from './patch.ts';

/**
 * Computes the patch that turns `before` into `after`, including the order of keys. Parts that the
 * two share by identity are not visited.
 */
export function diff(before: Json, after: Json): Patch {
  const patch: Operation[] = [];
  diffValues(before, after, [], patch);
  return patch;
}

function diffValues(before: Json, after: Json, path: Path, patch: Operation[]): void {
  if (before === after) return;
  const start = patch.length;
  if (isArray(before) && isArray(after)) diffArrays(before, after, path, patch);
  else if (isObject(before) && isObject(after)) diffObjects(before, after, path, patch);
  else patch.push(['set', path, after]);
  if (patch.length - start > MANY_OPERATIONS && isArray(before) && isArray(after)) {
    const slide = diffSlidingWindow(before, after, path);
    if (slide && sizeOf(slide) < sizeOf(patch.slice(start)))
      patch.splice(start, Infinity, ...slide);
  }
  // Replacing a container costs its unchanged children their identity, so do it only if it pays.
  if (patch.length - start > MANY_OPERATIONS && sizeOf(patch.slice(start)) > sizeOf(after))
    patch.splice(start, Infinity, ['set', path, after]);
}

function diffObjects(before: JsonObject, after: JsonObject, path: Path, patch: Operation[]): void {
  const oldKeys = Object.keys(before);
  let cursor = 0;
  const deleteUntil = (key: string | undefined): void => {
    for (; cursor < oldKeys.length && oldKeys[cursor] !== key; cursor += 1)
      patch.push(['delete', [...path, oldKeys[cursor] as string]]);
  };
  for (const key of Object.keys(after)) {
    const value = after[key] as Json;
    // A key that is set goes to the end, so old keys that belong after it are deleted and set again.
    if (key !== oldKeys[cursor] && (!isIntegerKey(key) || Object.hasOwn(before, key)))
      deleteUntil(key);
    if (key !== oldKeys[cursor]) {
      patch.push(['set', [...path, key], value]);
      continue;
    }
    cursor += 1;
    if (before[key] !== value) diffValues(before[key] as Json, value, [...path, key], patch);
  }
  deleteUntil(undefined);
}

/** Objects list these keys first, in numeric order, regardless of when they were added. */
function isIntegerKey(key: string): boolean {
  return /^(0|[1-9]\d*)$/.test(key) && Number(key) < 2 ** 32 - 1;
}

/** Aligns the arrays greedily on items that occur once, which takes linear time. */
function diffArrays(
  before: readonly Json[],
  after: readonly Json[],
  path: Path,
  patch: Operation[],
): void {
  const { start, oldEnd, newEnd } = findChangedRange(before, after);
  let from = start;
  const distanceInOld = indexUniqueItems(before, from, oldEnd);
  const distanceInNew = indexUniqueItems(after, from, newEnd);
  let to = from;
  while (from < oldEnd && to < newEnd) {
    const [oldItem, newItem] = [before[from] as Json, after[to] as Json];
    const removed = distanceInOld(newItem, from);
    const inserted = distanceInNew(oldItem, to);
    const isAligned = oldEnd - from === newEnd - to && before[from + 1] === after[to + 1];
    if (oldItem === newItem || removed === inserted || isAligned) {
      if (oldItem !== newItem) diffValues(oldItem, newItem, [...path, to], patch);
      from += 1;
      to += 1;
    } else if (removed < inserted) {
      patch.push(['splice', path, to, removed, []]);
      from += removed;
    } else {
      patch.push(['splice', path, to, 0, after.slice(to, to + inserted)]);
      to += inserted;
    }
  }
  if (from < oldEnd || to < newEnd)
    patch.push(['splice', path, to, oldEnd - from, after.slice(to, newEnd)]);
}

/** Recognizes a queue of repeating values, such as samples, which has no unique items to align on. */
function diffSlidingWindow(
  before: readonly Json[],
  after: readonly Json[],
  path: Path,
): Patch | null {
  for (let shift = -LONGEST_SLIDE; shift <= LONGEST_SLIDE; shift += 1) {
    const [from, to] = [Math.max(0, shift), Math.max(0, -shift)];
    const overlap = Math.min(before.length - from, after.length - to);
    if (overlap < after.length / 2) continue;
    let matched = 0;
    while (matched < overlap && before[from + matched] === after[to + matched]) matched += 1;
    if (matched < overlap) continue;
    return [
      ['splice', path, from + overlap, before.length - from - overlap, after.slice(to + overlap)],
      ['splice', path, 0, from, after.slice(0, to)],
    ];
  }
  return null;
}

/** Returns a lookup of how far ahead of a position an item is: `Infinity` unless it occurs once. */
function indexUniqueItems(items: readonly Json[], start: number, end: number) {
  const indexes = new Map<Json | undefined, number>();
  for (let at = start; at < end; at += 1) indexes.set(items[at], indexes.has(items[at]) ? -1 : at);
  return (item: Json, position: number): number => {
    const index = indexes.get(item) ?? -1;
    return index > position ? index - position : Infinity;
  };
}

const MANY_OPERATIONS = 16;
const LONGEST_SLIDE = 64;
