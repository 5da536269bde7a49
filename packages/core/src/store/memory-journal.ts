import type { Journal } from '../base/journal.ts';

/** Runs one atomic operation. The simulator substitutes a disk that is slow and can fail. */
export type JournalDisk = <T>(kind: 'read' | 'write', operation: () => T) => Promise<T>;

interface Log {
  entries: { readonly position: number; readonly text: string }[];
}

/** Journals in memory, each of which can be shared by several handles. */
export class MemoryJournals {
  readonly #logs = new Map<string, Log>();

  open(key: string, disk: JournalDisk = async (_kind, operation) => operation()): Journal {
    const log = this.#logs.get(key) ?? { entries: [] };
    this.#logs.set(key, log);
    let cursor = 0;
    const unread = () => log.entries.filter(({ position }) => position > cursor);
    const read = (): string[] => {
      const entries = unread();
      cursor = entries.at(-1)?.position ?? cursor;
      return entries.map(({ text }) => text);
    };
    return {
      read: () => disk('read', read),
      append: (text) =>
        disk('write', () => {
          log.entries.push({ position: (log.entries.at(-1)?.position ?? 0) + 1, text });
          return read();
        }),
      compact: (text) =>
        disk('write', () => {
          if (cursor < (log.entries[0]?.position ?? 1)) return;
          log.entries = [{ position: cursor, text }, ...unread()];
        }),
      close: () => undefined,
    };
  }
}
