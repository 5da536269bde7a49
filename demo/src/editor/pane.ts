import { byId, html } from '../view/element.ts';
import type { Draft } from './draft.ts';
import type { Editor } from './frame.ts';

/** Long enough to see the other editor work alone, and the closed one's cursor disappear. */
const REOPEN_MS = 3_000;

interface PaneListener {
  onOpen(editor: Editor): void;
  onChange(): void;
}

/**
 * One of the page's two windows. It keeps its editor's draft while that is closed, and across a
 * reload. An app would use y-indexeddb, but removing a frame can abort its last write.
 */
export class Pane {
  readonly element: HTMLElement;
  /** `null` while the frame is closed or loading. */
  editor: Editor | null = null;
  isClosed = false;
  readonly #room: string;
  readonly #storageKey: string;
  readonly #listener: PaneListener;
  #draft: Draft;

  constructor(room: string, side: number, listener: PaneListener) {
    this.#room = room;
    this.#storageKey = `draft/${room}/${side}`;
    this.#listener = listener;
    this.#draft = this.#load() ?? { seat: side };
    addEventListener('pagehide', () => this.#save());

    const template = byId<HTMLTemplateElement>('window');
    this.element = template.content.firstElementChild?.cloneNode(true) as HTMLElement;
    byId('others').before(this.element);
  }

  get seat(): number {
    return this.editor?.seat() ?? this.#draft.seat;
  }

  /** Resolves after the first attempt. If that fails, the pane keeps trying. */
  async open(): Promise<void> {
    const frame = html('iframe', { src: './editor-frame.html', title: 'Editor' });
    this.element.querySelector('.sheet')?.append(frame);
    await new Promise((resolve) => frame.addEventListener('load', resolve));

    try {
      const { openEditor } = frame.contentWindow as Window & typeof globalThis;
      this.editor = await openEditor(this.#room, this.#draft, this.#listener.onChange);
    } catch (error) {
      // A frame cannot load while the demo's server is gone.
      console.warn('An editor could not open, and will try again.', error);
      this.close();
      return;
    }

    this.isClosed = false;
    this.#listener.onOpen(this.editor);
  }

  /** Unloads the frame as if its tab had closed, and opens a new one a little later. */
  close(): void {
    this.#save();
    this.editor = null;
    this.isClosed = true;
    this.element.querySelector('iframe')?.remove();

    setTimeout(() => this.open(), REOPEN_MS);
    this.#listener.onChange();
  }

  #save(): void {
    if (!this.editor) return;
    this.#draft = { ...this.editor.draft() };

    try {
      sessionStorage.setItem(this.#storageKey, JSON.stringify(this.#draft));
    } catch {
      // Storage is blocked or full, so the draft lasts only as long as this page.
    }
  }

  #load(): Draft | null {
    try {
      return JSON.parse(sessionStorage.getItem(this.#storageKey) ?? 'null');
    } catch {
      // Storage is blocked, so the text comes from the server.
      return null;
    }
  }
}
