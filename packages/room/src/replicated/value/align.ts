import { findChangedRange } from './json.ts';
import { mapKeyOf } from './map-key.ts';

/** A range of the old array that gives way to a range of the new one. Either can be empty. */
export interface Gap {
  readonly oldStart: number;
  readonly oldEnd: number;
  readonly newStart: number;
  readonly newEnd: number;
}

type Match = readonly [oldIndex: number, newIndex: number];

/** Aligns two arrays on the items that they share by identity, and returns what lies in between. */
export function findGaps(before: readonly unknown[], after: readonly unknown[]): Gap[] {
  const { start, oldEnd, newEnd } = findChangedRange(before, after);

  // An item that only one side has cannot match. Leaving those out makes any number of added,
  // removed and edited items free, so that only moves and repeated values count toward
  // `MAX_EDIT_DISTANCE`.
  const oldIndexes = indexesOfShared(before, start, oldEnd, setOf(after, start, newEnd));
  const newIndexes = indexesOfShared(after, start, newEnd, setOf(before, start, oldEnd));
  const matches = findCommonSubsequence(
    oldIndexes.map((index) => before[index]),
    newIndexes.map((index) => after[index]),
  );

  const gaps: Gap[] = [];
  let [oldStart, newStart] = [start, start];
  for (const [x, y] of matches) {
    const [from, to] = [oldIndexes[x] as number, newIndexes[y] as number];
    if (from > oldStart || to > newStart) {
      gaps.push({ oldStart, oldEnd: from, newStart, newEnd: to });
    }
    [oldStart, newStart] = [from + 1, to + 1];
  }
  return [...gaps, { oldStart, oldEnd, newStart, newEnd }];
}

/** `slice()` is many times slower than this loop on a frozen array. */
function setOf(items: readonly unknown[], start: number, end: number): Set<unknown> {
  const set = new Set();
  for (let at = start; at < end; at += 1) set.add(mapKeyOf(items[at]));
  return set;
}

function indexesOfShared(
  items: readonly unknown[],
  start: number,
  end: number,
  other: Set<unknown>,
) {
  const indexes: number[] = [];
  for (let at = start; at < end; at += 1) if (other.has(mapKeyOf(items[at]))) indexes.push(at);
  return indexes;
}

/** A path through the edit graph that ends with a run of matches, from `start` to `end` in `a`. */
interface Path {
  readonly previous: Path | undefined;
  /** The index in `a` minus the index in `b`. */
  readonly diagonal: number;
  readonly start: number;
  readonly end: number;
}

/**
 * The greedy algorithm from Myers, "An O(ND) Difference Algorithm and Its Variations", section 3.
 * It gives up, and matches nothing, if that takes too many insertions and deletions.
 */
function findCommonSubsequence(a: readonly unknown[], b: readonly unknown[]): Match[] {
  const furthest = new Map<number, Path>();
  const maxDistance = Math.min(
    MAX_EDIT_DISTANCE,
    // In a large grid of mostly equal cells, every diagonal matches for almost the whole length.
    MAX_COMPARISONS / a.length,
    // The work grows with the square of the distance, and a map can have a thousand unrelated rows.
    Math.sqrt(8 * (a.length + 32)),
  );

  for (let distance = 0; distance <= maxDistance; distance += 1) {
    for (let diagonal = -distance; diagonal <= distance; diagonal += 2) {
      const [deleting, inserting] = [furthest.get(diagonal - 1), furthest.get(diagonal + 1)];
      const isDeletion = deleting && (!inserting || deleting.end >= inserting.end);
      const start = isDeletion ? deleting.end + 1 : (inserting?.end ?? 0);
      let end = start;
      while (end < a.length && end - diagonal < b.length && a[end] === b[end - diagonal]) end += 1;

      const path = { previous: isDeletion ? deleting : inserting, diagonal, start, end };
      if (end >= a.length && end - diagonal >= b.length) return matchesOf(path);
      furthest.set(diagonal, path);
    }
  }
  return [];
}

function matchesOf(last: Path): Match[] {
  const matches: Match[] = [];
  for (let path: Path | undefined = last; path; path = path.previous) {
    for (let at = path.end - 1; at >= path.start; at -= 1) matches.push([at, at - path.diagonal]);
  }
  return matches.reverse();
}

const MAX_EDIT_DISTANCE = 256;
const MAX_COMPARISONS = 10_000_000;
