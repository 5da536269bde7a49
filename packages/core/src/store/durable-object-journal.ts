import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { checkFormat } from '../base/stored-format.ts';
import type { DurableObjectStorage, Entries } from './durable-object-storage.ts';

/** The positions of a journal's entries. `id` tells it apart from a deleted predecessor. */
interface Head {
  readonly id: string;
  readonly first: number;
  readonly last: number;
}

interface Chunk {
  readonly text: string;
  readonly isLast: boolean;
}

/** A journal in a Durable Object. Entries are split into chunks that fit the value size limit. */
export class DurableObjectJournal implements Journal {
  readonly #storage: DurableObjectStorage;
  readonly #key: string;
  #id: string | undefined;
  #cursor = 0;

  constructor(storage: DurableObjectStorage, key: string) {
    this.#storage = storage;
    this.#key = key;
  }

  read(): Promise<string[]> {
    return this.#transact(async (values, head) => (head ? this.#readUnread(values, head) : []));
  }

  append(entry: string): Promise<string[]> {
    return this.#transact(async (values, head = { id: crypto.randomUUID(), first: 1, last: 0 }) => {
      const unread = await this.#readUnread(values, head);
      const last = head.last + 1;
      await this.#putEntry(values, last, entry);
      await values.put(this.#keyOf('head'), { ...head, last });
      this.#cursor = last;
      return [...unread, entry];
    });
  }

  compact(snapshot: string): Promise<void> {
    return this.#transact(async (values, head) => {
      if (!head || this.#cursor < head.first) return;
      await this.#deleteEntries(values, { ...head, last: this.#cursor });
      await this.#putEntry(values, this.#cursor, snapshot);
      await values.put(this.#keyOf('head'), { ...head, first: this.#cursor });
    });
  }

  async delete(): Promise<void> {
    await this.#storage.transaction(async (values) => {
      await this.#deleteEntries(values, Object(await values.get(this.#keyOf('head'))));
      await values.delete(this.#keyOf('head'));
    });
    await this.#storage.sync();
  }

  close(): void {
    // The handle holds no resources.
  }

  async #transact<T>(work: (values: Entries, head?: Head) => Promise<T>): Promise<T> {
    const result = await this.#storage.transaction(async (values) => {
      const head = (await values.get(this.#keyOf('head'))) as Head | undefined;
      checkFormat(head, `The journal ${JSON.stringify(this.#key)}`);
      if (head !== undefined && !(head?.first <= head?.last)) throw corrupt(this.#keyOf('head'));
      if (this.#id !== undefined && this.#id !== head?.id) throw new Error('it was deleted');
      return work(values, head);
    });
    await this.#storage.sync();
    return result;
  }

  async #readUnread(values: Entries, { id, first, last }: Head): Promise<string[]> {
    const entries: string[] = [];
    for (let position = Math.max(first, this.#cursor + 1); position <= last; position += 1) {
      entries.push(await this.#getEntry(values, position));
    }
    this.#id = id;
    this.#cursor = last;
    return entries;
  }

  async #getEntry(values: Entries, position: number): Promise<string> {
    let entry = '';
    for (let index = 0; ; index += 1) {
      const key = this.#keyOf(position, index);
      const chunk = (await values.get(key)) as Chunk | undefined;
      if (typeof chunk?.text !== 'string') throw corrupt(key);
      entry += chunk.text;
      if (chunk.isLast) return entry;
    }
  }

  async #putEntry(values: Entries, position: number, entry: string): Promise<void> {
    const count = Math.max(1, Math.ceil(entry.length / CHUNK_LENGTH));
    for (let index = 0; index < count; index += 1) {
      const text = entry.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH);
      await values.put(this.#keyOf(position, index), { text, isLast: index === count - 1 });
    }
  }

  async #deleteEntries(values: Entries, { first, last }: Head): Promise<void> {
    for (let position = first; position <= last; position += 1) {
      let index = 0;
      while (await values.delete(this.#keyOf(position, index))) index += 1;
    }
  }

  #keyOf(...parts: (string | number)[]): string {
    return `doyen-journal:${this.#key}:${parts.join('.')}`;
  }
}

function corrupt(key: string): DoyenError {
  return new DoyenError(
    'storage-corrupt',
    `The value ${JSON.stringify(key)} is missing or damaged; the journal was left untouched.`,
  );
}

/** At two bytes per character, this fits the 128 KiB that key-value storage allows per value. */
const CHUNK_LENGTH = 60_000;
