// Each edit in these tests is a word, so that the order of concurrent edits does not matter.
import type * as Y from 'yjs';

export function append(doc: Y.Doc, word: string): void {
  const text = doc.getText('text');
  text.insert(text.length, `${word} `);
}

/** The words of a document, sorted. A long one is abbreviated to its length. */
export function wordsOf(doc: Y.Doc): string[] {
  const words = doc.getText('text').toString().split(' ').filter(Boolean);
  return words.map((word) => (word.length > 100 ? `${word.length} letters` : word)).sort();
}

/** Chromium compresses what it stores, so a large value has to be random to stay large. */
export function randomWord(length: number): string {
  const codes = new Uint8Array(length).map(() => 33 + Math.random() * 94);
  return new TextDecoder().decode(codes);
}
