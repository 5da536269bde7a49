// The stored form of a room, for listing, reading and importing it without starting its node.

import { decodeEpoch } from '@doyen/core/internal/network';
import { savedValueOf } from '../replicated/runtime/journal-entries.ts';

/** All that a room's node has stored. */
export interface RoomData {
  /** The room's name, even if it has a `secret`. */
  readonly cluster: string;
  /** The node's encoded epoch, or `null` if it has not stored one yet. */
  readonly record: Uint8Array | null;
  readonly entries: readonly string[];
}

/**
 * Returns a room's saved value and version.
 *
 * @throws DoyenError `storage-corrupt` if the room is too damaged for a server to open, or
 * `outdated-version` if a newer release wrote it.
 */
export async function decodeRoom({ record, entries }: RoomData) {
  // The epoch is not needed here, but decoding it throws if the record is damaged.
  decodeEpoch(record);
  return savedValueOf(entries);
}

export const isDamage = (error: unknown): boolean => Object(error).code === 'storage-corrupt';
