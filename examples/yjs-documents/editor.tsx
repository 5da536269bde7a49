import type { OpenDocument } from '@doyen/yjs';
import { Collaboration } from '@tiptap/extension-collaboration';
import { CollaborationCaret } from '@tiptap/extension-collaboration-caret';
import { EditorContent, getSchema, Editor as Tiptap } from '@tiptap/react';
import { StarterKit } from '@tiptap/starter-kit';
import { useEffect, useState } from 'react';
import * as Y from 'yjs';
import { isKnown } from './is-known.ts';

// Collaboration has its own undo, and a trailing paragraph would turn a click into an edit.
const extensions = [StarterKit.configure({ undoRedo: false, trailingNode: false })];
const schema = getSchema(extensions);

interface Props {
  note: OpenDocument;
  user: string;
  isReadOnly?: boolean;
}

export function Editor({ note, user, isReadOnly = false }: Props) {
  const [editor, setEditor] = useState<Tiptap | 'outdated' | null>(null);

  useEffect(() => {
    // Tiptap deletes what it does not know, for everybody, so it must never see that.
    const { doc } = note;
    const canShow = () => isKnown(doc.getXmlFragment('default'), schema);
    if (!canShow()) return setEditor('outdated');
    const check = ({ local }: Y.Transaction) => {
      if (local || canShow()) return;
      close();
      setEditor('outdated');
    };

    // Even a read-only editor repairs its document, so a viewer gets a copy.
    const shown = isReadOnly ? new Y.Doc() : doc;
    const copy = (update: Uint8Array) => isReadOnly && Y.applyUpdate(shown, update);
    if (isReadOnly) copy(Y.encodeStateAsUpdate(doc));

    const tiptap = new Tiptap({
      extensions: [
        ...extensions,
        Collaboration.configure({ document: shown }),
        CollaborationCaret.configure({ provider: note, user: { name: user, color: '#f9c74f' } }),
      ],
      editable: !isReadOnly,
      // A note that arrives late must not take the keys that are meant for a field.
      autofocus: !document.querySelector('input:focus:not(:placeholder-shown)'),
      editorProps: {
        attributes: { role: 'textbox', 'aria-label': 'Note', 'aria-multiline': 'true' },
      },
    });
    const close = () => {
      doc.off('beforeObserverCalls', check);
      doc.off('update', copy);
      tiptap.destroy();
    };

    doc.on('beforeObserverCalls', check);
    doc.on('update', copy);
    setEditor(tiptap);
    return close;
  }, [note, user, isReadOnly]);

  if (editor !== 'outdated') return <EditorContent editor={editor} />;
  return <p role="alert">This note needs a newer version of the app. Try to reload.</p>;
}
