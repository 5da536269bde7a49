import { sha256 } from './sha256.ts';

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
  return sha256(PREFIX + cluster);
}
