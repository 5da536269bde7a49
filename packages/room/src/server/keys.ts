import { SERVER_ID } from '@doyen/core/internal';

/** The keys under which a room's node stores its record and its journal. */
export function keysOf(cluster: string) {
  const record = `${cluster}\n${SERVER_ID}`;
  return { record, journal: `${record}\nroom` };
}

export function clusterOf(journalKey: string): string {
  return journalKey.slice(0, -keysOf('').journal.length);
}
