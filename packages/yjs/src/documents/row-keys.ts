// The keys of a document's rows, whose layout is in docs/internals/PROTOCOL.md.
import { isString, randomKey } from '@doyen/core/internal';

/**
 * A document's generation is the time of its last removal, or 0. A row of an earlier generation is
 * void, or a tab that had missed the removal would bring the document back.
 *
 * With a `schemaVersion`, the generation is in an array. That puts the row outside of what Doyen
 * 0.5 reads, but inside of what it counts, so its `forget()` does not delete an edit unasked.
 */
export type RowKey =
  | [name: string, generation: number, id: string]
  | [name: string, generation: [number], id: string, schemaVersion: number];

/** The generation of a tab that has yet to read it. No removal before the write can concern it. */
export const ANY_GENERATION = Infinity;

/** Ids sort by age, which is the order in which rows apply fastest. */
export function newRowKey(name: string, generation: number, schemaVersion: number): RowKey {
  lastRowTime = Math.max(Date.now(), lastRowTime + 1);
  const id = lastRowTime.toString(36).padStart(TIME_DIGITS, '0') + randomKey();
  return schemaVersion > 0 ? [name, [generation], id, schemaVersion] : [name, generation, id];
}

/** How a release records the version of a document that it has downloaded. */
export function versionEntry(
  name: string,
  generation: number,
  schemaVersion: number,
  version: string | number,
): { key: IDBValidKey; value: unknown } {
  if (schemaVersion === 0) return { key: [name, generation], value: version };
  // In an array, it never equals a version that Doyen 0.5 wants.
  return { key: [name, [generation], '', schemaVersion], value: [version] };
}

export const generationOf = (key: RowKey): number => Number(key[1]);
export const schemaVersionOf = (key: RowKey): number => key[3] ?? 0;

/** The same row, in another generation. */
export function inGeneration([name, , id, schemaVersion]: RowKey, generation: number): RowKey {
  return schemaVersion ? [name, [generation], id, schemaVersion] : [name, generation, id];
}

/** A row with any other key belongs to no document, and must not keep the others from syncing. */
export const isRowKey = (key: IDBValidKey): key is RowKey => Array.isArray(key) && isString(key[0]);

/** An array sorts after every number, so this spans all generations, also those in arrays. */
export const rangeOf = (name: string): IDBKeyRange => IDBKeyRange.bound([name], [name, [[]]]);

/** The rows of the generations before this one. */
export function rangesBefore(name: string, generation: number): IDBKeyRange[] {
  return [
    IDBKeyRange.bound([name], [name, generation], false, true),
    IDBKeyRange.bound([name, []], [name, [generation]], false, true),
  ];
}

const TIME_DIGITS = 9;
let lastRowTime = 0;
