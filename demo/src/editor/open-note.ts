import type { EditorView } from '@codemirror/view';
import type { OpenDocument } from '@doyen/yjs';
import { userAt } from './seat.ts';
import { mountTextArea, placeCursor } from './text-area.ts';

interface Options {
  /** Returns where the cursor starts in this text. */
  cursorIn(text: string): number;
  onChange(): void;
}

/** A note and its text area, from opening until closing. */
export class OpenNote {
  readonly name: string;
  readonly document: OpenDocument;
  /** Resolves once the text area is there, unless the note has been closed by then. */
  readonly whenShown: Promise<void>;
  view: EditorView | undefined;

  constructor(name: string, document: OpenDocument, options: Options) {
    this.name = name;
    this.document = document;
    this.whenShown = this.#show(options);
  }

  labelCursor(seat: number): void {
    this.document.awareness.setLocalStateField('user', userAt(seat));
  }

  close(): void {
    this.view?.destroy();
    this.document.doc.destroy();
  }

  async #show({ cursorIn, onChange }: Options): Promise<void> {
    const { doc, whenLoaded } = this.document;
    await whenLoaded;
    if (doc.isDestroyed) return;

    const view = mountTextArea(this.document);
    const place = () => {
      if (!view.hasFocus) placeCursor(view, this.document, cursorIn(view.state.doc.toString()));
    };
    this.view = view;
    place();
    // On a first visit, the text has yet to come from the server.
    if (view.state.doc.length === 0) doc.once('update', place);

    doc.on('update', onChange);
    onChange();
  }
}
