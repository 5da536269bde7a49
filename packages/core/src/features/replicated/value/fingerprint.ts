// Summarizes the values that an edit has overwritten or deleted, so that a replay can be compared with
// its first run (R34). This is Bayou's dependency check (Terry et al. 1995, section 4.2), derived from
// the edit instead of written by the application.
//
// Two runs of one call must agree if they destroy the same values, whatever else differs. So a summary
// leaves out added values, new values, array positions and the order of keys.
import { isEqual } from './compare.ts';
import { findChangedRange, isArray, isObject, type Json, type JsonObject } from './json.ts';

/** The keys that lead to a part of a value. It never leads into an array. */
export type Path = readonly string[];

export const FINGERPRINT_LENGTH = 6;
/** The fingerprint of a run that has changed neither the value nor the timers. No hash looks like it. */
export const NO_CHANGE = '------';

/**
 * Returns `undefined` if the edit has only added or moved values.
 *
 * @param paths - Where the values differ. Searching a wide record for that would be slow.
 */
export function fingerprintOf(
  before: Json,
  after: Json,
  paths: readonly Path[],
): string | undefined {
  const losses = paths.map((path) =>
    labeled(JSON.stringify(path), describeLoss(valueAt(before, path), valueAt(after, path))),
  );
  const text = joinUnordered(losses);
  return text ? hash(text) : undefined;
}

export function hasChanged(before: Json, after: Json, paths: readonly Path[]): boolean {
  return paths.some((path) => !isEqual(valueAt(before, path), valueAt(after, path)));
}

/** Describes the parts of `before` that `after` lacks, or returns `''` if there are none. */
function describeLoss(before: Json | undefined, after: Json | undefined): string {
  if (before === after || before === undefined) return '';
  if (isArray(before) && isArray(after)) return describeLostItems(before, after);
  if (!isObject(before) || !isObject(after)) return canonicalize(before);
  const losses = Object.keys(before)
    .filter((key) => before[key] !== after[key])
    .map((key) => labeled(JSON.stringify(key), describeLoss(before[key], valueAt(after, [key]))));
  return joinUnordered(losses);
}

/**
 * An edited item looks like one that was removed and another that was added. Pairing them up again
 * keeps an addition inside an item, such as a card in a column, from counting as a loss of the item.
 */
function describeLostItems(before: readonly Json[], after: readonly Json[]): string {
  const { start, oldEnd, newEnd } = findChangedRange(before, after);
  const [olds, news] = [sliceOf(before, start, oldEnd), sliceOf(after, start, newEnd)];
  if (before.length === after.length && isGrid(before))
    return describeEdits(olds.map((cell, at) => [cell, news[at]]));
  const moves = pairUp(olds, news, (item) => item);
  const containers = (items: Json[]) => items.filter((item) => !isPrimitive(item));
  const edits = pairUp(containers(moves.removed), containers(moves.added), (item) =>
    isArray(item) ? canonicalize(item) : identify(item),
  );
  // What remains has changed its identity, so only the order can tell which item became which.
  const rest = edits.removed.map((item, at) => [item, edits.added[at]] as const);
  const deleted = moves.removed.filter(isPrimitive).map((item) => [item, undefined] as const);
  return describeEdits([...edits.pairs, ...rest, ...deleted]);
}

function describeEdits(pairs: readonly (readonly [Json, Json | undefined])[]): string {
  const losses = pairs.map(([old, next]) => {
    const loss = describeLoss(old, next);
    return loss && labeled(identify(old), loss);
  });
  return joinUnordered(losses);
}

/**
 * A list rarely repeats a value, but a board has many empty cells. On a board, a move overwrites cells.
 * If it counted as reordering, resetting a game of chess would destroy nothing.
 */
function isGrid(items: readonly Json[]): boolean {
  const seen = new Set<Json>();
  for (const item of items) {
    if (!isPrimitive(item)) continue;
    if (seen.has(item)) return true;
    seen.add(item);
  }
  return false;
}

/**
 * What tells an array item from its neighbors. Without it, a replay of `todos[0].done = true` could
 * check off another item unnoticed. A short `id` may come from a counter, and then both sides of a merge
 * have given it to different items.
 */
function identify(item: Json): string {
  if (!isObject(item)) return '';
  const { id } = item;
  if (typeof id === 'string' && id.length >= UNIQUE_ID_LENGTH) return JSON.stringify(id);
  return canonicalize(Object.fromEntries(Object.entries(item).filter(([, x]) => isPrimitive(x))));
}

/** Pairs the items that have the same key, in order, and returns the others too. */
function pairUp(before: Json[], after: Json[], keyOf: (item: Json) => unknown) {
  const positions = new Map<unknown, number[]>();
  for (let at = after.length - 1; at >= 0; at -= 1) {
    const key = keyOf(after[at] as Json);
    if (!positions.get(key)?.push(at)) positions.set(key, [at]);
  }
  const pairs: (readonly [Json, Json])[] = [];
  const removed: Json[] = [];
  const paired = new Set<number>();
  for (const item of before) {
    const at = positions.get(keyOf(item))?.pop();
    if (at === undefined) removed.push(item);
    else {
      pairs.push([item, after[at] as Json]);
      paired.add(at);
    }
  }
  return { pairs, removed, added: after.filter((_, at) => !paired.has(at)) };
}

/** JSON text with sorted keys. */
function canonicalize(value: Json): string {
  if (isArray(value)) return `[${value.map(canonicalize)}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const entries = Object.entries(value).map(([key, x]) => JSON.stringify(key) + canonicalize(x));
  return `{${entries.sort()}}`;
}

/** FNV-1a. Members are trusted, and SHA-256 would take longer than most actions. */
function hash(text: string): string {
  let state = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1)
    state = Math.imul(state ^ text.charCodeAt(at), 0x01000193);
  return (state >>> 0).toString(36).padStart(FINGERPRINT_LENGTH, '0').slice(-FINGERPRINT_LENGTH);
}

/** `slice()` is many times slower on a frozen array. */
function sliceOf(items: readonly Json[], start: number, end: number): Json[] {
  return Array.from({ length: end - start }, (_, at) => items[start + at] as Json);
}

function valueAt(root: Json, path: Path): Json | undefined {
  let value: Json | undefined = root;
  for (const key of path)
    value = isObject(value) && Object.hasOwn(value, key) ? (value as JsonObject)[key] : undefined;
  return value;
}

const isPrimitive = (value: Json): boolean => typeof value !== 'object' || value === null;
const labeled = (label: string, loss: string): string => loss && `${label}(${loss})`;
const joinUnordered = (losses: readonly string[]): string => losses.filter(Boolean).sort().join();

/** `call.id` and the usual random ids are at least this long. */
const UNIQUE_ID_LENGTH = 12;
