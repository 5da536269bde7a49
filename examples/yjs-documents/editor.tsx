import type { OpenDocument } from '@doyen/yjs';
import { Collaboration } from '@tiptap/extension-collaboration';
import { CollaborationCaret } from '@tiptap/extension-collaboration-caret';
import { EditorContent, useEditor } from '@tiptap/react';
import { StarterKit } from '@tiptap/starter-kit';

export function Editor({ note, user }: { note: OpenDocument; user: string }) {
  const editor = useEditor({
    extensions: [
      StarterKit.configure({ undoRedo: false }), // Collaboration has its own
      Collaboration.configure({ document: note.doc }),
      CollaborationCaret.configure({ provider: note, user: { name: user, color: '#f9c74f' } }),
    ],
    immediatelyRender: false,
  });
  return <EditorContent editor={editor} />;
}
