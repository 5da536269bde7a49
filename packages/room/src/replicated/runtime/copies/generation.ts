// A generation is the period between two calls of forgetAll() on a device (R26a). It is numbered by
// its start in microseconds, or 0 before the first call. It works like a fencing token: the index
// holds the current one, and a page that has an older one can no longer write.
import type { Journal } from '@doyen/core/store';
import { CLEARING_ENTRY, NO_OP_ENTRY, setAside } from './journal.ts';

/**
 * Each generation has its own journals. A frozen tab delays the deletion of a database, and a room
 * that used the same name could not save until that tab woke up.
 */
export const journalKey = (generation: number, scope: string): string =>
  `copies\n${generation}.${scope}`;

export const generationOf = (key: string): number => Number(/\n(\d+)\./.exec(key)?.[1] ?? 0);

/** Increases even if the clock has been set back. */
export function nextGeneration(current: number, wallNow: number): number {
  return Math.max(current + 1, Math.floor(wallNow) * 1000);
}

/**
 * Without the upper bound, no room would be saved for a day after the clock was set back by a day.
 */
export function hasStartedBetween(
  generation: number,
  { from, to }: { from: number; to: number },
): boolean {
  const startedAt = Math.floor(generation / 1000);
  return from < startedAt && startedAt <= to;
}

/**
 * Keeps a handle from writing a copy back after forgetAll().
 *
 * @param admit - Lists the journal in the index, or rejects if its generation has ended.
 */
export function fenced(journal: Journal, admit: () => Promise<void>): Journal {
  let isAdmitted = false;
  let hasEntry = false;
  let isCleared = false;

  return {
    async read() {
      const entries = await journal.read();
      hasEntry ||= entries.length > 0;
      isCleared ||= entries.includes(CLEARING_ENTRY);
      return entries;
    },
    async append(entry) {
      let earlier: string[] = [];
      if (!hasEntry || isCleared) {
        // Deleting a journal invalidates only the handles that have returned an entry, so append a
        // no-op first. Otherwise, a page that froze just after `admit()` could wake after the
        // deletion, and create the journal again with its whole copy.
        earlier = await journal.append(NO_OP_ENTRY);
        await admit();
        isAdmitted = true;
        hasEntry = true;
        isCleared = false;
      }

      // If the journal already has entries, write first and call `admit()` afterward. An unloading
      // page has time for only one storage operation, which must be this write (R38f).
      const entries = await journal.append(entry);
      // The page that cleared the journal may have closed before it could delete it.
      if (!isAdmitted || entries.includes(CLEARING_ENTRY)) await admit();
      isAdmitted = true;
      return [...earlier, ...entries];
    },
    compact: (snapshot) => journal.compact(snapshot),
    delete: () => journal.delete(),
    setAside: () => setAside(journal),
    close: () => journal.close(),
  };
}
