import { concat } from '@doyen/core/internal';
import * as Y from 'yjs';
import { readUpdate } from './update.ts';

/**
 * A set of edits, without their content: where each client's insertions end, and which ranges are
 * deleted. A state vector alone would not do, because a deletion changes none.
 *
 * The edits that the server has stored are called a receipt.
 */
export type Edits = Y.Snapshot;

type Range = { readonly clock: number; readonly len: number };

/** What a transaction has inserted and deleted. */
export function editsOf({ beforeState, afterState, deleteSet }: Y.Transaction): Edits {
  const ends = [...afterState].filter(([client, clock]) => clock !== beforeState.get(client));
  return Y.createSnapshot(deleteSet, new Map(ends));
}

/** What an update inserts and deletes. @throws Error if it is malformed. */
export function editsIn(update: Uint8Array): Edits {
  const { ends, deleted } = readUpdate(update);
  return Y.createSnapshot({ clients: deleted } as Edits['ds'], ends as Edits['sv']);
}

export function isEmpty({ sv, ds }: Edits): boolean {
  return sv.size === 0 && ds.clients.size === 0;
}

export function covers(receipt: Edits, edits: Edits): boolean {
  return isEmpty(without(edits, receipt));
}

/** Returns the edits that a receipt lacks. A range that it has only in part is kept whole. */
export function without(edits: Edits, receipt: Edits): Edits {
  const ends = [...edits.sv].filter(([client, clock]) => clock > (receipt.sv.get(client) ?? 0));

  const deleted = Y.createDeleteSet();
  for (const [client, ranges] of edits.ds.clients) {
    const stored = receipt.ds.clients.get(client) ?? [];
    const missing = ranges.filter((range) => !includes(stored, range));
    if (missing.length > 0) deleted.clients.set(client, missing);
  }

  return Y.createSnapshot(deleted, new Map(ends));
}

export function union(one: Edits, other: Edits): Edits {
  const ends = new Map(one.sv);
  for (const [client, clock] of other.sv) ends.set(client, Math.max(clock, ends.get(client) ?? 0));

  const clients = new Map(one.ds.clients);
  for (const [client, ranges] of other.ds.clients) {
    clients.set(client, coalesce([...(clients.get(client) ?? []), ...ranges]));
  }

  return Y.createSnapshot({ clients }, ends);
}

/** Encodes the part of a document that a receipt lacks, as a Yjs update. */
export function updateBeyond(receipt: Edits, doc: Y.Doc): Uint8Array {
  const update = encodeBeyond(receipt, doc);
  if (update.length < LARGE_BYTES) return update;

  // An undo manager keeps deleted content, so deleting an oversized paste would not make the
  // request fit. A copy of the document has no undo manager, and discards that content.
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
  return encodeBeyond(receipt, copy);
}

/**
 * An update consists of insertions followed by deletions, where Yjs lists every deletion that there
 * has been. It has no option for that, so this replaces the second part with only the new ones.
 */
function encodeBeyond(receipt: Edits, doc: Y.Doc): Uint8Array {
  const update = Y.encodeStateAsUpdate(doc, Y.encodeStateVector(receipt.sv));
  const deletions = Y.createSnapshot(Y.decodeUpdate(update).ds, new Map());
  const insertions = update.subarray(0, -encodeDeletions(deletions).length);
  return concat([insertions, encodeDeletions(without(deletions, receipt))]);
}

/** A snapshot is encoded as its deletions, followed by one byte for an empty state vector. */
function encodeDeletions(deletions: Edits): Uint8Array {
  return Y.encodeSnapshot(deletions).subarray(0, -1);
}

/** Sorts ranges and joins those that touch, as Yjs does. `includes()` relies on both. */
function coalesce(ranges: Range[]): Range[] {
  const joined: Range[] = [];
  for (const range of ranges.sort((one, other) => one.clock - other.clock)) {
    const last = joined.at(-1);
    if (last && range.clock <= endOf(last)) {
      const len = Math.max(endOf(last), endOf(range)) - last.clock;
      joined[joined.length - 1] = { clock: last.clock, len };
    } else {
      joined.push(range);
    }
  }
  return joined;
}

/** A binary search, because a much-corrected document has thousands of ranges. */
function includes(ranges: readonly Range[], wanted: Range): boolean {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const range = ranges[middle] as Range;
    if (wanted.clock < range.clock) high = middle;
    else if (wanted.clock >= endOf(range)) low = middle + 1;
    else return endOf(wanted) <= endOf(range);
  }
  return false;
}

function endOf({ clock, len }: Range): number {
  return clock + len;
}

/** More than anyone types between two saves, and less than any endpoint's limit. */
const LARGE_BYTES = 8192;
