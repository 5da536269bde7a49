import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { checkKey } from './medium.ts';
import type { Store } from './store.ts';

/** Adds `journal()` to a store. `open` can assume valid arguments, and can fail with any error. */
export function withJournals(store: Store, open: (key: string) => Journal): Required<Store> {
  return Object.assign(store, { journal: (key: string) => checkedJournal(key, open) });
}

function checkedJournal(key: string, open: (key: string) => Journal): Journal {
  checkKey(key);
  const journal = open(key);
  let isClosed = false;

  const attempt = async <T>(verb: string, operation: () => Promise<T>): Promise<T> => {
    try {
      if (isClosed) throw new Error('the handle is closed');
      return await operation();
    } catch (cause) {
      if (cause instanceof DoyenError) throw cause;
      const message = `Could not ${verb} the journal ${JSON.stringify(key)}: ${String(cause)}`;
      throw new DoyenError('storage-failed', message, { cause });
    }
  };

  return {
    read: () => attempt('read', () => journal.read()),
    async append(entry) {
      checkEntry('entry', entry);
      return attempt('append to', () => journal.append(entry));
    },
    async compact(snapshot) {
      checkEntry('snapshot', snapshot);
      return attempt('compact', () => journal.compact(snapshot));
    },
    delete: () => attempt('delete', () => journal.delete()),
    setAside: () => attempt('set aside', () => journal.setAside?.() ?? journal.delete()),
    close() {
      isClosed = true;
      journal.close();
    },
  };
}

function checkEntry(name: string, entry: string): void {
  if (typeof entry !== 'string') {
    throw new TypeError(`${name} must be a string, got ${typeof entry}`);
  }
  if (entry.length <= MAX_ENTRY_LENGTH) return;
  throw new RangeError(
    `${name} must be at most ${MAX_ENTRY_LENGTH} characters long, got ${entry.length}`,
  );
}

/** Fits a snapshot of the largest state, with its timers and undelivered results. */
export const MAX_ENTRY_LENGTH = 16 * 1024 * 1024;
