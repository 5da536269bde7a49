import * as Y from 'yjs';
import { covers, type Edits, isEmpty, union, without } from '../base/edits.ts';
import { EditSet } from './edit-set.ts';

/** Edits that were made at about the same time. */
interface Batch {
  /** When the first of them reached the document. */
  readonly at: number;
  readonly edits: EditSet;
}

/** Tracks which of a document's edits no receipt has covered yet, and since when. */
export class UnsavedEdits {
  /** What the server is known to have. `undefined` until the first receipt. */
  receipt: Edits | undefined;
  /** When the last receipt arrived. */
  receiptAt = -Infinity;
  /** Everyone's edits, oldest first. None is empty. */
  #batches: Batch[] = [];
  /** Those among them that are this page's own. */
  readonly #own = new EditSet();
  /**
   * Whether the server really lacks the page's own edits. What a local copy brings is usually saved
   * already, but only the server's reply can show that.
   */
  #isCertain = false;

  /** `isNew` says that the edits were made in this document, rather than applied to it. */
  add(added: Edits, { isOwn, isNew }: { readonly isOwn: boolean; readonly isNew?: boolean }): void {
    const edits = without(added, this.receipt ?? Y.emptySnapshot);
    if (isEmpty(edits)) return;
    if (isOwn) this.#own.add(edits);
    if (isOwn && isNew) this.#isCertain = true;

    const at = performance.now();
    const last = this.#batches.at(-1);
    if (!last || (at >= last.at + BATCH_MS && this.#batches.length < MAX_BATCHES)) {
      this.#batches.push({ at, edits: new EditSet() });
    }
    this.#batches.at(-1)?.edits.add(edits);
  }

  /** Takes note of what another member has learned from the server. */
  extendReceipt(news: Edits): void {
    this.#setReceipt(union(this.receipt ?? Y.emptySnapshot, news));
  }

  /**
   * Takes note of everything that the server has. That can be less than before, if it was restored
   * from a backup. Whatever it has lost of `shown` is then this page's to save again.
   */
  replaceReceipt(receipt: Edits, shown: Edits): void {
    this.#setReceipt(receipt);
    this.#isCertain = true;
    this.add(without(shown, union(receipt, this.all)), { isOwn: true });
  }

  isSaved(edits: Edits): boolean {
    return covers(this.receipt ?? Y.emptySnapshot, edits);
  }

  get all(): Edits {
    return this.#batches.reduce((all, { edits }) => union(all, edits.all), Y.emptySnapshot);
  }

  get hasAny(): boolean {
    return this.#batches.length > 0;
  }

  get hasOwn(): boolean {
    return !this.#own.isEmpty;
  }

  /** Whether the page has edits of its own that are known to be unsaved. A reader has none. */
  get hasWork(): boolean {
    return this.hasOwn && this.#isCertain;
  }

  /** When the oldest unsaved edit reached the document. */
  get since(): number | undefined {
    return this.#batches[0]?.at;
  }

  #setReceipt(receipt: Edits): void {
    this.receipt = receipt;
    this.receiptAt = performance.now();
    this.#own.remove(receipt);

    for (const { edits } of this.#batches) edits.remove(receipt);
    this.#batches = this.#batches.filter(({ edits }) => !edits.isEmpty);
  }
}

/** The precision of `since`. */
const BATCH_MS = 250;
/** Only the oldest edits decide when to save. In an outage, the last batch takes all the rest. */
const MAX_BATCHES = 32;
