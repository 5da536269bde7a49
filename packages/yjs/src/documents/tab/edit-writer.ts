import { Alarm } from '@doyen/core/internal';
import { mergeUpdates } from '../../base/update.ts';
import { SWEEP_MS } from '../limits.ts';
import type { RowKey } from '../row-keys.ts';
import { failedTo } from '../storage-errors.ts';
import type { DocumentStore, Row } from '../store.ts';

interface WriterOptions {
  readonly store: DocumentStore;
  newKey(): RowKey;
  onChange(): void;
}

/** Stores the edits of one open document, and keeps those that the disk rejects. */
export class EditWriter {
  /** Why the rejected edits are not stored. */
  error: string | undefined;
  readonly #options: WriterOptions;
  #rejected: Uint8Array[] = [];
  #writeCount = 0;
  #retry: Alarm | undefined;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Rejected edits go into the same transaction, because later ones are useless without them. */
  write(rows: Row[]): void {
    const { store, newKey } = this.#options;
    const rejected = this.#rejected.splice(0);
    const all = rejected.length > 0 ? [{ key: newKey(), update: mergeUpdates(rejected) }] : [];
    all.push(...rows);

    this.#retry?.cancel();
    this.#writeCount += 1;
    store
      .write(['edits'], ({ edits }) => all.map(({ key, update }) => edits.put(update, key)))
      .then(
        () => this.#onWritten(),
        (error: unknown) => this.#onRejected(all, error),
      );
  }

  /** Gives up on the rejected edits, as when the server has them. */
  discard(): void {
    this.#retry?.cancel();
    this.#rejected = [];
    this.error = undefined;
  }

  /** Whether every edit is on the disk, or was discarded. */
  get isDone(): boolean {
    return this.#writeCount === 0 && this.#rejected.length === 0;
  }

  #onWritten(): void {
    this.#writeCount -= 1;
    if (this.isDone) this.error = undefined;
    this.#options.onChange();
  }

  #onRejected(rows: Row[], error: unknown): void {
    this.#writeCount -= 1;
    this.#rejected.push(...rows.map(({ update }) => update));
    this.error = failedTo('store', error);
    this.#retry?.cancel();
    this.#retry = new Alarm(() => this.write([]), SWEEP_MS);
    this.#options.onChange();
  }
}
