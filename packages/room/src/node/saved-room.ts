// A room as its storage has it, for the operations that do not open it.
import { decodeEpoch, SERVER_ID } from '@doyen/core/internal';
import { savedValueOf } from '../replicated/runtime/journal-entries.ts';

/** All that a room's node has stored. */
export interface RoomData {
  /** The room's name, even if it has a `secret`. */
  readonly cluster: string;
  /** The node's epoch, unless it has yet to store one. */
  readonly record: Uint8Array | null;
  readonly entries: readonly string[];
}

/** The keys under which a room's node stores its record and its journal. */
export function keysOf(cluster: string) {
  const record = `${cluster}\n${SERVER_ID}`;
  return { record, journal: `${record}\nroom` };
}

export function clusterOf(journalKey: string): string {
  return journalKey.slice(0, -keysOf('').journal.length);
}

/** @throws DoyenError `storage-corrupt` if a server could not open the room either. */
export async function decodeRoom({ record, entries }: RoomData) {
  decodeEpoch(record);
  return savedValueOf(entries);
}

export const isDamage = (error: unknown): boolean => Object(error).code === 'storage-corrupt';
