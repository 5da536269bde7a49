import * as Y from 'yjs';
import { type Edits, isEmpty, union, without } from '../base/edits.ts';

/**
 * Edits that are collected one transaction at a time. Joining each to all earlier ones would be
 * quadratic, so a part is joined only to one that has as many transactions, as in a binary counter.
 */
export class EditSet {
  /** The part at index `n`, if there is one, stands for 2^n transactions. None is empty. */
  #parts: (Edits | undefined)[] = [];

  add(edits: Edits): void {
    if (isEmpty(edits)) return;

    let [carried, index] = [edits, 0];
    for (let part = this.#parts[0]; part; part = this.#parts[index]) {
      carried = union(part, carried);
      this.#parts[index] = undefined;
      index += 1;
    }
    this.#parts[index] = carried;
  }

  /** Forgets what a receipt covers. */
  remove(receipt: Edits): void {
    const rest = without(this.all, receipt);
    this.#parts = [];
    this.add(rest);
  }

  get all(): Edits {
    return this.#parts.filter((part) => part !== undefined).reduce(union, Y.emptySnapshot);
  }

  get isEmpty(): boolean {
    return this.#parts.length === 0;
  }
}
