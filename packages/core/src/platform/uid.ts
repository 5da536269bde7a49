import type { Host } from './host.ts';

/** So many letters of a uid, 62 bits, name a node among the members of one cluster. */
export const ID_LENGTH = 12;
const LENGTH = 16;

/** A random name of 16 lower-case letters and digits, 82 bits: it tells apart every start of every node. */
export function uid(host: Pick<Host, 'random'>): string {
  let name = '';
  while (name.length < LENGTH) name += Math.floor(host.random() * 36).toString(36);
  return name;
}
