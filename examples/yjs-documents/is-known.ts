import type { Editor } from '@tiptap/react';
import * as Y from 'yjs';

type Schema = Editor['schema'];

/** Whether the schema has every block, mark and attribute that the content uses. */
export function isKnown(content: Y.XmlFragment, schema: Schema): boolean {
  return content.toArray().every((child) => {
    if (child instanceof Y.XmlElement) {
      return fits(child.getAttributes(), schema.nodes[child.nodeName]) && isKnown(child, schema);
    }
    const runs: { attributes?: object }[] = child instanceof Y.XmlText ? child.toDelta() : [];
    return runs
      .flatMap(({ attributes = {} }) => Object.entries(attributes))
      .every(([mark, values]) => fits(values, schema.marks[mark.replace(/--.{8}$/, '')]));
  });
}

function fits(values: object, type: { spec: { attrs?: object } } | undefined): boolean {
  if (!type) return false;
  const { attrs = {} } = type.spec;
  return Object.entries(values).every(([key, value]) => value === null || key in attrs);
}
