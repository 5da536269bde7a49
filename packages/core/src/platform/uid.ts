import type { Platform } from './platform.ts';

/** The length of a default node id: 62 bits, enough to be unique within a cluster. */
export const ID_LENGTH = 12;
const LENGTH = 16;

/** Returns an instance id: 16 random base-36 digits, or 82 bits. */
export function uid(platform: Pick<Platform, 'random'>): string {
  let name = '';
  while (name.length < LENGTH) name += Math.floor(platform.random() * 36).toString(36);
  return name;
}
