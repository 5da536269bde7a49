import * as Y from 'yjs';
import { notesOf } from './notes.ts';

export type Texts = Map<string, { stamp: string; text: string }>;

/** Returns the text of each note on this device. It reads only those that differ from `known`. */
export async function readTexts(user: string, known?: Texts): Promise<Texts> {
  const notes = notesOf(user);
  const texts: Texts = new Map();
  for (const [name, stamp] of await notes.listCopies()) {
    const previous = known?.get(name);
    if (previous?.stamp === stamp) {
      texts.set(name, previous);
    } else {
      const doc = await notes.read(name).catch(console.error); // a damaged note costs no other
      if (doc) texts.set(name, { stamp, text: textOf(doc.getXmlFragment('default')) });
    }
  }
  return texts;
}

export function textOf(node: Y.XmlFragment | Y.XmlText | Y.XmlHook): string {
  if (node instanceof Y.XmlFragment) return node.toArray().map(textOf).join('\n');
  const runs: { insert: Y.XmlText | string }[] = node instanceof Y.XmlText ? node.toDelta() : [];
  return runs.map(({ insert }) => (typeof insert === 'string' ? insert : textOf(insert))).join('');
}
