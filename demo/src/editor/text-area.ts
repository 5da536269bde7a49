import { defaultKeymap } from '@codemirror/commands';
import { EditorState } from '@codemirror/state';
import { Decoration, EditorView, keymap, placeholder } from '@codemirror/view';
import type { OpenDocument } from '@doyen/yjs';
import { yCollab, yUndoManagerKeymap } from 'y-codemirror.next';
import { createRelativePositionFromTypeIndex } from 'yjs';

/** Fills the frame with a CodeMirror editor that is bound to the note. */
export function mountTextArea({ doc, awareness }: OpenDocument): EditorView {
  const text = doc.getText('text');

  return new EditorView({
    parent: document.body,
    doc: text.toString(),
    extensions: [
      yCollab(text, awareness),
      // By default, CodeMirror counts \r\n as one character. Yjs counts two, so edits would shift.
      EditorState.lineSeparator.of('\n'),
      EditorView.atomicRanges.of(({ state }) => {
        // Joining two lines would otherwise leave an invisible \r.
        const breaks = [...state.doc.toString().matchAll(/\r\n/g)];
        return Decoration.set(
          breaks.map(({ index }) => Decoration.mark({}).range(index, index + 2)),
        );
      }),
      EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r\n?/g, '\n')),
      EditorView.domEventHandlers({
        // When typing joins lines on a slow device, Chrome copies a cursor's label into the text.
        beforeinput({ inputType, data }, view) {
          const { from, to } = view.state.selection.main;
          const joinsLines = view.state.doc.lineAt(from).to < to;
          if (inputType !== 'insertText' || data === null || !joinsLines) return false;

          const typing = { userEvent: 'input.type', scrollIntoView: true };
          view.dispatch(view.state.replaceSelection(data), typing);
          return true;
        },
      }),
      // Tab is left unbound so that keyboard users can leave the editor.
      keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
      EditorView.lineWrapping,
      placeholder('Type here.'),
      EditorView.contentAttributes.of({ 'aria-label': 'Note', tabindex: '0' }),
    ],
  });
}

export function placeCursor(view: EditorView, { doc, awareness }: OpenDocument, at: number): void {
  view.dispatch({ selection: { anchor: at } });

  // The binding would not publish a cursor until its editor had the focus.
  const position = createRelativePositionFromTypeIndex(doc.getText('text'), at);
  awareness.setLocalStateField('cursor', { anchor: position, head: position });
}
