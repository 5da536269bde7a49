import { sha256 } from '@noble/hashes/sha2.js';
import { base64url } from '../base/bytes.ts';

// Domain separation from other hashes of the cluster name.
const PREFIX = 'doyen.room.v1:';

/**
 * Derives a room id from a cluster name, using SHA-256 so that different names never collide.
 *
 * Anyone who can guess the name can compute the id, so this is not access control.
 *
 * @param cluster - The cluster name, of any length.
 * @returns 43 base64url characters.
 */
export function roomIdOf(cluster: string): string {
  return base64url(sha256(new TextEncoder().encode(PREFIX + cluster)));
}

/** Whether a string has the format of a room id. */
export const isRoomId = (text: string): boolean => /^[A-Za-z0-9_-]{22,64}$/.test(text);
