import { defaultKeymap } from '@codemirror/commands';
import { EditorState } from '@codemirror/state';
import { Decoration, EditorView, keymap } from '@codemirror/view';
import { combine, join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { secretFromUrl, webrtc } from '@doyen/webrtc';
import { autosave, doyenProvider } from '@doyen/yjs';
import { toHexString } from 'lib0/buffer';
import { digest } from 'lib0/hash/sha256'; // crypto.subtle is missing on plain HTTP
import { yCollab, yUndoManagerKeymap } from 'y-codemirror.next';
import * as Y from 'yjs';
import { keepCopy } from './keep-copy.ts';
import { showPeople } from './people.ts';

const label = document.getElementById('status') as HTMLElement;

function readSecret() {
  try {
    return secretFromUrl();
  } catch (error) {
    label.textContent = 'This link is damaged. Copy all of it, or ask for a new one.';
    throw error;
  }
}

// Everyone who opens this link joins one cluster, and elects a leader.
const secret = readSecret();
const signaling = `${location.origin.replace('http', 'ws')}/v1`;
const transport = combine(broadcastChannel(), webrtc({ signaling, secret }));
const node = await join({ cluster: 'pad', transport });

// Text and cursors travel between the browsers. IndexedDB keeps unsaved text for the next visit.
const id = toHexString(digest(new TextEncoder().encode(`pad/${secret}`)));
const doc = new Y.Doc();
const provider = doyenProvider(doc, { node, room: 'text' });
keepCopy(id, doc);

const text = doc.getText('text');
new EditorView({
  parent: document.getElementById('editor') as HTMLElement,
  doc: text.toString(),
  extensions: [
    yCollab(text, provider.awareness),
    // By default, CodeMirror counts \r\n as one character. Yjs counts two, so edits would shift.
    EditorState.lineSeparator.of('\n'),
    EditorView.atomicRanges.of(({ state }) => {
      // Joining two lines would otherwise leave an invisible \r.
      const breaks = [...state.doc.toString().matchAll(/\r\n/g)];
      return Decoration.set(breaks.map(({ index }) => Decoration.mark({}).range(index, index + 2)));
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
    keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ 'aria-label': 'Document' }),
  ],
});

const LABELS = { loading: 'Loading…', saving: 'Saving…', saved: 'Saved', error: 'Not saved' };
// The id opens the document, so it goes in a header. Servers and proxies log URLs.
const authorization = `Bearer ${id}`;
const saving = autosave(provider, {
  url: '/documents',
  fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, authorization } }),
});
saving.on('status', ({ status, error }) => {
  label.textContent = error ? `${LABELS.error} (${error.code})` : LABELS[status];
  label.className = status;
});

showPeople(node, provider); // last, because it throws where localStorage is blocked
