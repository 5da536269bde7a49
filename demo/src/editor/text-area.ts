import { defaultKeymap } from '@codemirror/commands';
import { EditorState } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { yCollab, yUndoManagerKeymap } from 'y-codemirror.next';
import { UndoManager } from 'yjs';
import type { Replica } from './replica.ts';

/** Adds a CodeMirror editor that is bound to this tab's replica. */
export function mountTextArea(parent: Element, { text, provider }: Replica): void {
  const undoManager = new UndoManager(text);
  const state = EditorState.create({
    doc: text.toString(),
    extensions: [
      yCollab(text, provider.awareness, { undoManager }),
      // Tab is left unbound so that keyboard users can leave the editor.
      keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
      lineNumbers(),
      EditorView.lineWrapping,
      placeholder('Type here and in another tab.'),
      EditorView.contentAttributes.of({ 'aria-label': 'Document', spellcheck: 'true' }),
    ],
  });
  new EditorView({ parent, state });
}
