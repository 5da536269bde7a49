import { byId, html } from '../view/element.ts';
import type { Draft } from './draft.ts';
import type { Editor } from './editor.ts';
import { NOTES } from './notes.ts';

/** Long enough to see the other editor work alone, and the closed one's cursor disappear. */
const REOPEN_MS = 3_000;

interface PaneListener {
  onOpen(editor: Editor): void;
  onChange(): void;
}

/** One of the page's two windows. It remembers where its editor left off, even across a reload. */
export class Pane {
  readonly element: HTMLElement;
  /** The list's buttons, by note. The last child of each is for the note's status. */
  readonly noteButtons = new Map(NOTES.map((name) => [name, this.#buttonFor(name)]));
  /** `null` while the frame is closed or loading. */
  editor: Editor | null = null;
  isClosed = false;
  readonly #user: string;
  readonly #storageKey: string;
  readonly #listener: PaneListener;
  #draft: Draft;

  constructor(user: string, side: number, listener: PaneListener) {
    this.#user = user;
    this.#storageKey = `editor/${user}/${side}`;
    this.#listener = listener;
    this.#draft = this.#load() ?? { seat: side };
    addEventListener('pagehide', () => this.#save());

    const template = byId<HTMLTemplateElement>('window');
    this.element = template.content.firstElementChild?.cloneNode(true) as HTMLElement;
    this.part('notes').append(...this.noteButtons.values());
    this.part('close-note').addEventListener('click', () => this.#closeNote());
    byId('others').before(this.element);
  }

  part(name: string): HTMLElement {
    return this.element.querySelector(`.${name}`) as HTMLElement;
  }

  get seat(): number {
    return this.editor?.presence.seat ?? this.#draft.seat;
  }

  /** Resolves after the first attempt. If that fails, the pane keeps trying. */
  async open(): Promise<void> {
    const frame = html('iframe', { src: './editor-frame.html', title: 'Editor' });
    this.part('sheet').append(frame);
    await new Promise((resolve) => frame.addEventListener('load', resolve));

    try {
      const { openEditor } = frame.contentWindow as Window & typeof globalThis;
      this.editor = await openEditor(this.#user, this.#draft, this.#listener.onChange);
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

  /** Opens a note if necessary, and moves the keyboard focus into it. */
  async focusNote(name: string, cursor?: number): Promise<void> {
    const { editor } = this;
    const note = editor?.note?.name === name ? editor.note : editor?.openNote(name);
    // A hidden element cannot take the focus, and the next drawing may come too late.
    this.element.dataset['view'] = 'note';
    await note?.whenShown;

    const view = note?.view;
    if (view && cursor !== undefined) {
      const anchor = Math.min(cursor, view.state.doc.length);
      view.dispatch({ selection: { anchor }, scrollIntoView: true });
    }
    view?.focus();
  }

  #buttonFor(name: string): HTMLButtonElement {
    const button = html('button', { class: 'button', type: 'button' }, `${name} `, html('small'));
    button.addEventListener('click', () => this.focusNote(name));
    return button;
  }

  #closeNote(): void {
    const note = this.editor?.note;
    if (!note) return;

    this.editor?.closeNote();
    this.element.dataset['view'] = 'list';
    this.noteButtons.get(note.name)?.focus();
  }

  #save(): void {
    if (!this.editor) return;
    this.#draft = { ...this.editor.draft };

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
      // Storage is blocked, so the editor starts with the first note.
      return null;
    }
  }
}
