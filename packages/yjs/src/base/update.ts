import * as Y from 'yjs';

/** The clock ranges that a Yjs update covers. */
export interface UpdateContent {
  /** The minimum state vector of a document that has integrated the whole update. */
  readonly ends: ReadonlyMap<number, number>;
  /** The delete set: clock ranges by client. */
  readonly deleted: ReadonlyMap<number, readonly Range[]>;
}

interface Range {
  readonly clock: number;
  readonly len: number;
}

type Struct = ReturnType<typeof Y.decodeUpdate>['structs'][number];

/** Parses an update without applying it. @throws Error if it is malformed. */
export function readUpdate(update: Uint8Array): UpdateContent {
  const { structs, ds } = Y.decodeUpdate(update);
  const ends = new Map<number, number>();
  for (const { id, length } of structs) ends.set(id.client, id.clock + length);
  return { ends, deleted: ds.clients };
}

/**
 * Advances a state vector by the structs that a document at that state would integrate. An update
 * can start after a missing change, mark one with a `Skip`, or build on another client's.
 */
export function advance(stateVector: Map<number, number>, structs: readonly Struct[]): void {
  const clockOf = (client: number): number => stateVector.get(client) ?? 0;
  const isMissing = (id: unknown): boolean => id instanceof Y.ID && id.clock >= clockOf(id.client);
  const isReady = (struct: Struct | undefined): struct is Struct => {
    if (!struct || struct.id.clock > clockOf(struct.id.client)) return false;
    if (!(struct instanceof Y.Item)) return struct instanceof Y.GC;
    return ![struct.origin, struct.rightOrigin, struct.parent].some(isMissing);
  };

  // By client, the structs that are new, with the earliest last.
  const stacks = new Map<number, Struct[]>();
  for (const struct of [...structs].reverse()) {
    const { client, clock } = struct.id;
    if (clock + struct.length <= clockOf(client)) continue;
    if (!stacks.get(client)?.push(struct)) stacks.set(client, [struct]);
  }

  for (let hasAdvanced = true; hasAdvanced;) {
    hasAdvanced = false;
    for (const [client, stack] of stacks) {
      for (let next = stack.at(-1); isReady(next); next = stack.at(-1)) {
        stateVector.set(client, next.id.clock + next.length);
        stack.pop();
        hasAdvanced = true;
      }
      if (stack.length === 0) stacks.delete(client);
    }
  }
}

/** `Y.mergeUpdates()` sorts all of its inputs again for each one, so it gets few at a time. */
export function mergeUpdates(updates: Uint8Array[]): Uint8Array {
  if (updates.length <= MERGE_WIDTH) return Y.mergeUpdates(updates);

  const merged: Uint8Array[] = [];
  for (let start = 0; start < updates.length; start += MERGE_WIDTH) {
    merged.push(Y.mergeUpdates(updates.slice(start, start + MERGE_WIDTH)));
  }
  return mergeUpdates(merged);
}

/** Whether a document has reached a state vector. Pending structs do not count. */
export function hasReached(doc: Y.Doc, stateVector: ReadonlyMap<number, number>): boolean {
  for (const [client, clock] of stateVector) {
    if (Y.getState(doc.store, client) < clock) return false;
  }
  return true;
}

/** Whether a document has integrated a whole update, including its deletions. */
export function hasIntegrated(doc: Y.Doc, { ends, deleted }: UpdateContent): boolean {
  for (const [client, ranges] of deleted) {
    const state = Y.getState(doc.store, client);
    if (ranges.some(({ clock, len }) => clock + len > state)) return false;
  }
  return hasReached(doc, ends);
}

const MERGE_WIDTH = 32;
