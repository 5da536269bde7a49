import { type RowKey, versionEntry } from '../row-keys.ts';
import type { DocumentStore, Row, Version } from '../store.ts';

/** One document's changes to the disk. */
export interface Write {
  readonly name: string;
  readonly generation: number;
  readonly added: Record<RowTable, readonly Row[]>;
  /** The rows whose content is stored elsewhere, once the added ones are. */
  readonly deleted: Record<RowTable, readonly RowKey[]>;
  readonly version: Version | undefined;
  /** Stops it between two steps, as after site data was cleared. */
  isDiscarded(): boolean;
}

type RowTable = 'copies' | 'edits';

/** The writes that are added in one microtask share their transactions, and so fail together. */
export class WriteGroup {
  readonly #store: DocumentStore;
  readonly #writes: Write[] = [];
  #done: Promise<void> | undefined;

  constructor(store: DocumentStore) {
    this.#store = store;
  }

  add(write: Write): Promise<void> {
    this.#writes.push(write);
    this.#done ??= Promise.resolve().then(() => this.#run());
    return this.#done;
  }

  get isShared(): boolean {
    return this.#writes.length > 1;
  }

  async #run(): Promise<void> {
    await this.#put('copies');
    await this.#put('edits');
    // This waits for the rows that replace these. If a page closes in the middle of one
    // transaction with both, WebKit applies only the deletions.
    await Promise.all([this.#delete('copies'), this.#delete('edits')]);
    await this.#putVersions();
    await this.#deleteRemoved();
  }

  async #put(table: RowTable): Promise<void> {
    const rows = this.#wanted.flatMap(({ added }) => added[table]);
    if (rows.length === 0) return;
    await this.#store.write([table], (tables) => {
      for (const { key, update } of rows) tables[table].put(update, key);
    });
  }

  async #delete(table: RowTable): Promise<void> {
    const keys = this.#wanted.flatMap(({ deleted }) => deleted[table]);
    if (keys.length === 0) return;
    await this.#store.write([table], (tables) => {
      for (const key of keys) tables[table].delete(key);
    });
  }

  async #putVersions(): Promise<void> {
    const { schemaVersion } = this.#store;
    const entries = this.#wanted.flatMap(({ name, generation, version }) =>
      version === undefined ? [] : versionEntry(name, generation, schemaVersion, version),
    );
    if (entries.length === 0) return;
    await this.#store.write(['versions'], ({ versions }) => {
      for (const { key, value } of entries) versions.put(value, key);
    });
  }

  /** This leader may have been hung during a removal. */
  async #deleteRemoved(): Promise<void> {
    const generations = await this.#store.generationsOf(this.#writes.map(({ name }) => name));
    for (const [index, { name, generation }] of this.#writes.entries()) {
      const latest = generations[index] ?? 0;
      if (generation < latest) this.#store.deleteVoidRows(name, latest);
    }
  }

  get #wanted(): Write[] {
    return this.#writes.filter((write) => !write.isDiscarded());
  }
}
