import { defaultKeymap } from '@codemirror/commands';
import { Compartment, EditorState } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { yCollab, yUndoManagerKeymap } from 'y-codemirror.next';
import { UndoManager } from 'yjs';
import type { Replica } from './replica.ts';

/** A CodeMirror editor bound to this tab's replica. */
export class TextArea {
  readonly #view: EditorView;
  readonly #access = new Compartment();

  constructor(parent: Element, { text, provider }: Replica) {
    const undoManager = new UndoManager(text);
    this.#view = new EditorView({
      parent,
      state: EditorState.create({
        doc: text.toString(),
        extensions: [
          yCollab(text, provider.awareness, { undoManager }),
          // Tab is left unbound so that keyboard users can leave the editor.
          keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
          lineNumbers(),
          EditorView.lineWrapping,
          placeholder('Type here and in another tab.'),
          EditorView.contentAttributes.of({ 'aria-label': 'Document', spellcheck: 'true' }),
          this.#access.of([]),
        ],
      }),
    });
  }

  /** Makes the editor read-only, because edits would no longer sync. */
  close(): void {
    if (this.#view.state.readOnly) return;
    const closed = [EditorState.readOnly.of(true), EditorView.editable.of(false)];
    this.#view.dispatch({ effects: this.#access.reconfigure(closed) });
  }
}
