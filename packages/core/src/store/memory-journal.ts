import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';

/** Runs one atomic operation. The simulator substitutes a disk that is slow and can fail. */
export type JournalDisk = <T>(kind: 'read' | 'write', operation: () => T) => Promise<T>;

interface Log {
  entries: { readonly position: number; text: string }[];
}

/** Journals in memory, each of which can be shared by several handles. */
export class MemoryJournals {
  /** The journals that have entries, by key. */
  readonly logs = new Map<string, Log>();

  open(key: string, disk: JournalDisk = async (_kind, operation) => operation()): Journal {
    let log: Log = { entries: [] };
    let cursor = 0;

    const use = <T>(kind: 'read' | 'write', operation: () => T): Promise<T> =>
      disk(kind, () => {
        if (cursor === 0) {
          log = this.logs.get(key) ?? { entries: [] };
        } else if (log !== this.logs.get(key)) {
          throw new DoyenError('storage-failed', `The journal ${JSON.stringify(key)} was deleted.`);
        }
        return operation();
      });

    const unread = () => log.entries.filter(({ position }) => position > cursor);
    const read = (): string[] => {
      const entries = unread();
      cursor = entries.at(-1)?.position ?? cursor;
      return entries.map(({ text }) => text);
    };

    return {
      read: () => use('read', read),
      append: (text) =>
        use('write', () => {
          this.logs.set(key, log);
          log.entries.push({ position: (log.entries.at(-1)?.position ?? 0) + 1, text });
          return read();
        }),
      compact: (text) =>
        use('write', () => {
          if (cursor < (log.entries[0]?.position ?? 1)) return;
          log.entries = [{ position: cursor, text }, ...unread()];
        }),
      delete: () => disk('write', () => void this.logs.delete(key)),
      close: () => undefined,
    };
  }
}
