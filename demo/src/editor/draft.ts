import * as Y from 'yjs';

/** What an editor starts from, and what it leaves behind when it closes. */
export interface Draft {
  /** Determines the editor's name and color. */
  readonly seat: number;
  /** The document as a Yjs update, with one character for each byte. */
  readonly content?: string;
  readonly cursor?: number;
  /** The IDs of this editor's most recent nodes. */
  readonly formerIds?: readonly string[];
}

const SAMPLE = 'Picnic list\nFresh bread\nLemonade\nA big blanket';

/**
 * Returns a draft's document. Every editor writes the sample under the same client ID, so Yjs sees
 * one edit however many copies meet, and a sample that has been deleted stays deleted.
 */
export function documentOf({ content }: Draft): Y.Doc {
  const sample = new Y.Doc();
  sample.clientID = 0;
  sample.getText('text').insert(0, SAMPLE);

  const update = content
    ? Uint8Array.from(content, (character) => character.charCodeAt(0))
    : Y.encodeStateAsUpdate(sample);

  const doc = new Y.Doc();
  Y.applyUpdate(doc, update);
  return doc;
}

export function contentOf(doc: Y.Doc): string {
  return Array.from(Y.encodeStateAsUpdate(doc), (byte) => String.fromCharCode(byte)).join('');
}

/** New editors start on different lines, so that each shows the other's cursor. */
export function cursorOf({ cursor, seat }: Draft): number {
  return cursor ?? (seat % 2 === 0 ? SAMPLE.lastIndexOf('\n') : SAMPLE.length);
}
