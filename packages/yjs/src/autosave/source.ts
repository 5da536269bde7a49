import * as Y from 'yjs';
import { type Edits, updateBeyond } from '../base/edits.ts';
import type { Body } from './body.ts';

/** What a saver reads from its document. */
export interface Source {
  readonly edits: Edits;
  /** Returns the request that sends what `known` lacks. */
  request(known: Edits): Body;
}

export class OpenSource implements Source {
  readonly #doc: Y.Doc;

  constructor(doc: Y.Doc) {
    this.#doc = doc;
  }

  get edits(): Edits {
    return Y.snapshot(this.#doc);
  }

  request(known: Edits): Body {
    return requestFrom(this.#doc, known);
  }
}

/**
 * A copy of a closed document, which later edits cannot reach. It stays encoded, because a parsed
 * document is over ten times as large (Y58).
 */
export class ClosedSource implements Source {
  readonly edits: Edits;
  readonly #encoded: Uint8Array;
  /** In an outage, every retry sends the same request, and so need not parse the document. */
  #last: { readonly known: Edits; readonly request: Body };

  /** @param receipt - What the server is known to have. */
  constructor(doc: Y.Doc, receipt: Edits | undefined) {
    // This discards the deleted content that only an undo manager has kept. It cannot be left for
    // later, because even the default `gcFilter` is a closure that holds its document in memory.
    const copy = new Y.Doc({ gc: doc.gc, gcFilter: doc.gcFilter });
    Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));

    this.edits = Y.snapshot(copy);
    this.#encoded = Y.encodeStateAsUpdate(copy);
    const known = receipt ?? this.edits;
    this.#last = { known, request: requestFrom(copy, known) };
  }

  request(known: Edits): Body {
    if (known !== this.#last.known) {
      const copy = new Y.Doc({ gc: false });
      Y.applyUpdate(copy, this.#encoded);
      this.#last = { known, request: requestFrom(copy, known) };
    }
    return this.#last.request;
  }
}

function requestFrom(doc: Y.Doc, known: Edits): Body {
  return { stateVector: Y.encodeStateVector(doc), update: updateBeyond(known, doc) };
}
