import * as Y from 'yjs';
import { covers, type Edits, isEmpty, union } from '../../base/edits.ts';
import { advance } from '../../base/update.ts';

/**
 * What the server has shown of one document on one socket. Nothing else decides whether it has an
 * edit, because an answer or an acknowledgment only shows that it has read a message.
 */
export class Receipt {
  #shown: Edits = Y.emptySnapshot;

  /** @throws Error if it is malformed. */
  addStateVector(stateVector: Uint8Array): void {
    const insertions = Y.createSnapshot(Y.createDeleteSet(), Y.decodeStateVector(stateVector));
    this.#shown = union(this.#shown, insertions);
  }

  /**
   * An answer also has the insertions that the server holds behind a gap, and those do not count.
   *
   * @throws Error if it is malformed.
   */
  addUpdate(update: Uint8Array): void {
    const { structs, ds } = Y.decodeUpdate(update);
    const sv = new Map(this.#shown.sv);
    advance(sv, structs);
    this.#shown = union(Y.createSnapshot(this.#shown.ds, sv), Y.createSnapshot(ds, new Map()));
  }

  has(...all: Edits[]): boolean {
    return all.every((edits) => covers(this.#shown, edits));
  }

  get isEmpty(): boolean {
    return isEmpty(this.#shown);
  }

  /** The server's own clocks. Any other could lie inside an emoji, which Yjs would then destroy. */
  get stateVector(): Uint8Array {
    return Y.encodeStateVector(this.#shown.sv);
  }
}
