import * as Y from 'yjs';
import type { Body } from './body.ts';

type StateVector = ReadonlyMap<number, number>;

/**
 * Answers a request without edits from the stored bytes, because loading them takes several times
 * as long as parsing them (Y61).
 *
 * An application can store any update, such as a merged log. Loading that would leave out deleted
 * content, which a reader must not see, and edits that depend on missing ones, which no page could
 * apply. What `mergeSave()` returns has neither.
 *
 * @returns `undefined` if the reply would have either.
 * @throws Error if an argument is malformed.
 */
export function answerPoll(stored: Uint8Array, known: Uint8Array): Body | undefined {
  const stateVector = Y.encodeStateVectorFromUpdate(stored);
  const update = Y.diffUpdate(stored, known);

  const content = Y.decodeUpdate(update);
  const ends = Y.decodeStateVector(stateVector);
  if (!content.structs.every((struct) => isApplicable(struct, ends))) return undefined;
  return hasDeletedContent(content, Y.decodeStateVector(known))
    ? undefined
    : { stateVector, update };
}

/** Whether no gap precedes a struct, and everything that it refers to is there. */
function isApplicable(struct: Y.AbstractStruct, ends: StateVector): boolean {
  const { id } = struct;
  const exists = ({ client, clock }: Y.ID) => clock < (ends.get(client) ?? 0);
  const precedes = (other: Y.ID) =>
    exists(other) && (other.client !== id.client || other.clock < id.clock);

  const targets: unknown[] =
    struct instanceof Y.Item ? [struct.origin, struct.rightOrigin, struct.parent] : [];
  return exists(id) && targets.every((target) => !(target instanceof Y.ID) || precedes(target));
}

/** Compares how much of an update's insertions is deleted with how much has lost its content. */
function hasDeletedContent(
  { structs, ds }: ReturnType<typeof Y.decodeUpdate>,
  starts: StateVector,
): boolean {
  let deletedLength = 0;
  for (const [client, ranges] of ds.clients) {
    const start = starts.get(client) ?? 0;
    for (const { clock, len } of ranges) {
      deletedLength += Math.max(0, clock + len - Math.max(clock, start));
    }
  }

  const erased = structs.filter(
    (struct) => !(struct instanceof Y.Item) || struct.content instanceof Y.ContentDeleted,
  );
  return deletedLength !== erased.reduce((sum, { length }) => sum + length, 0);
}
